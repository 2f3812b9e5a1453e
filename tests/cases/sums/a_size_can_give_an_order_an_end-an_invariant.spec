# The assumption ends the order, so the ranking would prove a false property.
#
# command: prove
# status Fin: unknown

spec Totals
sort Node
order Term from zero
constant last: Term
constant w: Map[Node,0..1]
state bad: Bool = false
invariant B
    bad => (sum n in Node: w[n]) < 0
state now: Term = zero
state done: Bool = false
action tick
    fair
    now := now.next
liveness Fin
    assuming forall t in Term: t <= last or bad
    eventually done
proof Fin
    decreases {t in Term | now <= t <= last}
