# A spec with an undefined operation is not proved. Variant: domain of a second name.
#
# command: check
# assurance: violated
# status NoneInCommon: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status NoneInCommon: not holds
# fails: NoneInCommon is defined initially

spec Unsound
sort Node
order Place from zero

state o: Set[Node]? = none
invariant NoneInCommon
    forall m in Node, n in the o minus the o: m == n

instance small
    Node = 2
    Place = 2

    allow deadlock
