# A node does not crash in the handler of a lost message.
#
# command: check
# engines: native
# status Whole: holds
# bounded Whole: no

spec Flush
sort Node
message Store from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable begun: Bool = false
    durable torn: Bool = false
    durable stored: Bool = false
    action begin
        require not begun
        begun := true
        send Store to self
    on Store(m)
        require not stored
        torn := true
        sync
        stored := true
    action mend
        fair
        torn := false
liveness Whole
    forall n in Node: eventually always not n.torn
instance one
    Node = 1
    allow deadlock
