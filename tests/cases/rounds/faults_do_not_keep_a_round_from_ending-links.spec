# Faults do not keep a round from ending. Variant: links.
#
# command: check
# status Goal: holds

spec Beats
sort Node
message Beat from Node to Node
network synchronous
role Node
    fault link
    durable heard: Bool = false
    action tick
        send Beat to each n in Node where n != self
    on Beat(m)
        heard := true
liveness Goal
    forall n in Node: always eventually taken Node.tick(n)
instance two
    Node = 2
