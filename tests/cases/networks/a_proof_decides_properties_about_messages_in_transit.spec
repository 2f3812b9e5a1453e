# A proof decides properties about the messages in transit.
#
# command: prove
# status Counted: holds
# status Single: violated
# status Bounded: holds

spec T
sort Node
message Work(size: 0..1) from Node to Node
network fifo
role Node
    durable left: 0..2 = 2
    action post(n in Node)
        require left > 0
        left := left - 1
        send Work(0) to n
    on Work(m)
        skip
invariant Counted
    forall n in Node: n.left + copies(flying Work from n) <= 2
    not flying Work(1)
invariant Single
    forall m in flying Work: copies(m) == 1
invariant Bounded
    forall n in Node: n.left <= 2
instance i
    Node = 2
    allow deadlock
