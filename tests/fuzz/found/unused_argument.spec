# The definition does not reach its argument, which is undefined. Compiled code and the prover did not evaluate it.
spec Random
sort Node
state leader: Node? = none
state stopped: Bool = false
state waiting: Set[Node] = {}
define waiting_for(n in Node) = if stopped then {} else {n}
action elect(n in Node)
    leader := n
action stop
    stopped := true
    waiting := waiting_for(the leader)
invariant P
    waiting == {}
instance i
    Node = 2
