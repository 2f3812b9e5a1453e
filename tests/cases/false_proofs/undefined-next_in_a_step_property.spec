# A spec with an undefined operation is not proved. Variant: next in a step property.
#
# command: check
# assurance: violated
# status HasNext: unknown
# status Undefined: violated
# steps Undefined: 1
# command: prove --solver-limit 0.5
# assurance: not proved
# status HasNext: not holds
# fails: HasNext by go

spec Unsound
sort Node
order Place from zero

state x: Place = any
action go(y in Place)
    x := y
step HasNext
    old(x) < old(x).next

instance small
    Node = 2
    Place = 2

    allow deadlock
