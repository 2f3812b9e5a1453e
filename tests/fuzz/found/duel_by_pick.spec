# Two nodes can take over from each other forever. They stop only if `Time` ends.
spec Random

sort Node
order Time from zero
state clock: Time = zero
state owner: Node? = none
state done: Bool = false

action seize(n in Node)
    fair
    require not done and owner != n
    pick later in Time where later > clock
    clock := later
    owner := n

action finish(n in Node)
    fair
    require not done and owner == n
    done := true

liveness Finishes
    owner != none leads to done

proof Finishes
    decreases {t in Time | t > clock}

instance i
    Node = 2
    Time = 4
    allow deadlock
