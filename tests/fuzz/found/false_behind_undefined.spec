# `P` is undefined until all nodes are ready. With `--continue`, native code checked only the node
# that took a step, and so did not see the same violation as the interpreter.
spec Random
sort Node
role Node
    durable ready: Bool? = none
    action start
        ready := true
invariant P
    forall n in Node: the n.ready or true
    forall n in Node: n.ready == none
instance i
    Node = 3
    allow deadlock
