# The last node disables a step that needs the next one. Variant: with a test.
#
# command: prove
# assurance: proved
# status Linked: holds

spec Ring
order Node from zero
role Node
    durable peer: Node? = none
    action go
        fair
        peer := if exists k in Node: k > self then self.next else zero
liveness Linked
    forall n in Node: eventually n.peer != none
proof Linked
    decreases {k in Node | k.peer == none}
