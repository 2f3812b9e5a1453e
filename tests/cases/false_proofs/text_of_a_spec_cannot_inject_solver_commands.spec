# Text of a spec cannot inject solver commands.
# The name of a type contains the text of its ranges, including comments.
#
# command: check
# assurance: violated
# status NotSeen: violated
# steps NotSeen: 2
# command: prove --solver-limit 0.5
# assurance: not proved
# status NotSeen: not holds
# fails: NotSeen by Node.on Table

spec Unsound
sort Node

message Table(on: Map[0..(1 + # | 0) (assert false) (declare-sort |x
    0), Bool]) from Node
network lossy, duplicating, reordering
role Node
    durable seen: Bool = false
    action tell
        send Table([i in 0..(1 + 0) -> true])
    on Table(m)
        seen := m.on[0]
invariant NotSeen
    forall n in Node: not n.seen

instance small
    Node = 2

    allow deadlock
