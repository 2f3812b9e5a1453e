# A spec with an undefined operation is not proved. Variant: overwritten value.
# An assigned value must be defined and in range even if it is overwritten.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: a: `x := the o` is defined

spec Unsound
sort Node
order Place from zero

state o: Node? = none
state x: Node? = none
action a
    x := the o
    x := none
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
