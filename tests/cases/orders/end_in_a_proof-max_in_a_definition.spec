# A proof cannot use the end of an order. Variant: max in a definition.
#
# command: prove
# assurance: inconclusive
# status Finishes: unknown
# says Finishes: `max` in `define last = max u in T where u >= x`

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
define last = max u in T where u >= x
