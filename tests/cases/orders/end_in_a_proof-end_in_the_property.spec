# A proof cannot use the end of an order. Variant: end in the property.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown
# says Finishes: T has an end

spec Clock
order T from zero
state x: T = zero
state done: Bool = false
action tick
    fair
    x := x.next
liveness Finishes
    assuming {t in T | t > last} == {}
    eventually done
proof Finishes
    decreases {t in T | x < t <= last}
constant last: T
