# With `copies`, a proof delivers each message of a round once.
#
# command: prove
# assurance: proved
# status CountedOnce: holds

spec T
sort Node
message Tick from Node to Node
network synchronous
role Node
    durable count: 0..2 = 0
    action tick
        count := 0
        send Tick to self
    on Tick
        count := count + 1
invariant CountedOnce
    forall n in Node: n.count <= 1
lemma OneTick
    forall m in flying Tick: m.from == m.to and m.to.moved and m.to.count == 0 and copies(m) == 1
instance small
    Node = 2
    allow deadlock
