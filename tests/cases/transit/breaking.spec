# A crash empties the queues of its node in a `breaking` network.
#
# command: prove
# assurance: proved
# status NoneIsStale: holds

spec T
sort Node
message Hello from Node to Node
network fifo, breaking
role Node
    volatile ready: Bool = false
    action greet
        ready := true
        forall n in Node where n != self: send Hello to n
    on Hello
        skip
invariant NoneIsStale
    forall m in flying Hello: m.from.ready
instance small
    Node = 2
    messages <= 2
    allow deadlock
