# A proof cannot use the end of an order. Variant: max in the state.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown
# says Finishes: `max` in `state last: T = max u in T`

spec Clock
order T from zero
state x: T = zero
state done: Bool = false
action tick
    fair
    x := x.next
liveness Finishes
    eventually done
proof Finishes
    decreases {t in T | x < t <= last}
state last: T = max u in T
