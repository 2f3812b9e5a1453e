# A proof cannot use the end of an order. Variant: end by an invariant.
#
# command: prove
# assurance: inconclusive
# status Below: holds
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
    assuming forall t in T: t in seen
    eventually done
proof Finishes
    decreases {t in T | x < t <= last}
constant last: T
state seen: Set[T] = {}
lemma Below
    forall t in seen: t <= last
