# The last node disables a step whose parameter needs the next one. Variant: a range.
#
# command: prove
# status Linked: unknown

spec Ring
order Node from zero
role Node
    durable peer: Node? = none
    action go(other in self..self.next)
        fair
        peer := self
liveness Linked
    forall n in Node: eventually n.peer != none
proof Linked
    decreases {k in Node | k.peer == none}
