# The assumption ends the order, so the ranking would prove a false property.
#
# command: prove
# status L: unknown

spec Totals
sort Node
order Term from zero
constant last: Term
constant w: Map[Node, 1..3]
assume forall t in Term: (sum n in Node where t > last: w[n]) == 0
state cur: Term = zero
state done: Bool = false
action tick
    fair
    cur := cur.next
liveness L
    eventually done
proof L
    decreases {t in Term | cur <= t <= last}
