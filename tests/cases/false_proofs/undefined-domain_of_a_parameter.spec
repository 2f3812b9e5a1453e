# A spec with an undefined operation is not proved. Variant: domain of a parameter.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: a: `action a(n in the o minus the o)` is defined

spec Unsound
sort Node
order Place from zero

state o: Set[Node]? = none
action a(n in the o minus the o)
    skip
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
