# A proof cannot use the end of an order. Variant: hint.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown
# says Finishes: bound `m`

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
    least m, n in {t in T | x <= t} by n <= m
constant last: T
