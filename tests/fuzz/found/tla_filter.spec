# In TLA+, `{n \in up : n \in Node}` is a subset of `up`, not a set of truth values.
spec Random

sort Node

state up: Set[Node] = {}

action start(n in Node)
    up := up union {n}

invariant AllAlike
    size({(n in up) for n in Node}) == 1

instance i
    Node = 3
