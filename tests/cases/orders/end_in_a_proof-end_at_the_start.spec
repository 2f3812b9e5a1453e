# A proof cannot use the end of an order. Variant: end at the start.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown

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
state last: T = any
initially not exists t in T: last < t
