# A spec with an undefined operation is not proved. Variant: undefined before the end of an order.
# The end of an order disables a step only if no undefined operation comes before it.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: a: `require x.prev == last.next` is defined

spec Unsound
sort Node
order Place from zero

state x: Place = zero
action a(last in Place)
    require forall y in Place: y <= last
    require x.prev == last.next
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
