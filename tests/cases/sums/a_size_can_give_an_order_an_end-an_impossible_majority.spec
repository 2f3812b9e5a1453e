# The assumption ends the order, so the ranking would prove a false property.
#
# command: prove
# status Fin: unknown

spec Totals
sort Node
order Term from zero
constant last: Term
constant up: Set[Node]
assume forall t in Term: t <= last or (2 * size(up) > size(Node) and (forall n in Node: not (n in up)))
state now: Term = zero
state done: Bool = false
action tick
    fair
    now := now.next
liveness Fin
    
    eventually done
proof Fin
    decreases {t in Term | now <= t <= last}
