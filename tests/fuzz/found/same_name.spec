# Both `least` lines have an obligation that their order is total. Only the second one is true.
spec Random

sort Node

constant cost: Map[Node, 0..1]

state todo: Set[Node] = {n in Node | true}

action finish(n in Node)
    fair
    require n in todo
    todo := todo minus {n}

liveness AllFinish
    eventually todo == {}

proof AllFinish
    decreases todo
    least i, j in todo by cost[i] < cost[j]
    least i, j in todo by cost[i] >= cost[j]

instance i
    Node = 2
    allow deadlock
