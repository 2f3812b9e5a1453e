spec Many

sort Node
network fifo
message Part(n: 0..2) from Node to Node

role Node
    durable got: Seq[0..3, 0..2] = []
    durable asked: Bool = false

    on Part(m)
        got := append(got, m.n)

state grid: Map[Node, Map[0..2, 0..3]] = [n in Node -> [k in 0..2 -> k]]
state parts: Seq[0..3, 0..2] = [2, 0, 2]

action start(a, b in Node)
    require a != b and forall n in Node: not n.asked
    forall n in Node where n != a: n.asked := true
    forall k in parts: send Part(k) from a to b
    forall n in Node, k in 1..2 where n.asked: grid[n][k] := grid[n][k - 1]

invariant InOrder
    forall n in Node: n.got == parts[..length(n.got)]

invariant AllReadFirst
    forall n in Node, k in 0..2: grid[n][k] == if n.asked then max(0, k - 1) else k

reachable Done
    exists n in Node: n.got == parts

instance i
    Node = 2
    allow deadlock
    expect states 9
