# A spec with an undefined operation is not proved. Variant: next in an invariant.
#
# command: check
# assurance: violated
# status HasNext: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status HasNext: not holds
# fails: HasNext initially

spec Unsound
sort Node
order Place from zero

state x: Place = any
invariant HasNext
    x < x.next

instance small
    Node = 2
    Place = 2

    allow deadlock
