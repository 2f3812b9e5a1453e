# The last node disables a step that needs the next one. Variant: without a test.
#
# command: prove
# status Linked: unknown

spec Ring
order Node from zero
role Node
    durable peer: Node? = none
    action go
        fair
        peer := self.next
liveness Linked
    forall n in Node: eventually n.peer != none
proof Linked
    decreases {k in Node | k.peer == none}
