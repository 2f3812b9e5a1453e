# `the x` is undefined if `x` is none. Bounded model checking and `prove --finite` used an arbitrary value.
spec Random
sort Node
state x: Node? = none
action a(n in Node)
    x := n
invariant P
    exists n in Node: the x == n
instance i
    Node = 1
