spec Parameters                         # parameters that equal a field of another one, but need a loop of their own

sort Node

record Link(source: Node, target: Node)
record Slot(number: 0..1)
record Box(slot: Slot)

state links: Set[Link] = any
state peers: Map[Node, Set[Node]] = [n in Node -> {m in Node | m != n}]
state told: Set[Node] = {}
state far: 0..3 = 3
state seen: Bool = false

action forward(n in Node, p in peers[n], l in links)        # the domain of `p` needs `n`
    require l.target == n
    told := told union {p}

action look(s in Slot, b in {Box(Slot(far))})               # `b.slot` is not a `Slot`
    require b.slot == s
    seen := true

invariant NotSeen
    not seen

reachable Told
    told != {}

instance two
    Node = 2
    allow deadlock
