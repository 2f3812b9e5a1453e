spec Quorums                        # families by majority, size and list; quorums as values

sort Node
quorum Write of Node
quorum Read of Node meets Write
quorum Chain of Node

state up: Set[Node] = {}
state chosen: Write? = none
state last: Map[Node, Read?] = [n in Node -> none]
state chains: Set[Chain] = {}

action start(n in Node)
    up := up union {n}

action stop(n in up)
    require forall q in Write: exists m in q: m != n
    up := up minus {n}

action write(q in Write)
    require q subset up
    chosen := q

action read(n in Node, r in Read)
    require n in r and chosen != none and exists m in r: m in the chosen
    last[n] := r

action link(c in Chain)
    require size(c) <= size(up) and not (c in chains)
    chains := chains union {c}

invariant Meet
    forall q in Write, r in Read: exists n in q: n in r
    forall n in Node where last[n] != none: n in the last[n]
    chosen != none => exists q in Write: forall n in q: n in the chosen

reachable Both
    exists n in Node, c in chains: last[n] != none and forall m in c: m in up

instance three
    Node = 3
    Write = majority
    Read = 2 of Node
    Chain = {n0, n1}, {n1, n2}
    allow deadlock

instance alike
    Node = 3
    Chain = {n0, n1}, {n1, n2}, {n0, n2}
    allow deadlock
