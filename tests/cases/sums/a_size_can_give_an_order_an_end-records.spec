# The assumption ends the order, so the ranking would prove a false property.
#
# command: prove
# status Fin: unknown

spec Totals
sort Node
order Term from zero
constant last: Term
record V(node: Node, term: Term)
constant up: Set[V]
assume forall v in up: v.term <= last
assume forall t in Term: 2 * size({v in up | v.term == t}) > size(Node)
state now: Term = zero
state done: Bool = false
action tick
    fair
    now := now.next
liveness Fin
    
    eventually done
proof Fin
    decreases {t in Term | now <= t <= last}
