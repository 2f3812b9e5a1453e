# A proof cannot use the end of an order. Variant: next.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown
# says Finishes: since T has no end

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
    decreases {t in T | x < t}
