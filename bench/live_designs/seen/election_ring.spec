# Nodes in a ring elect the one with the greatest id. Each repeats to its successor the best id that
# it knows, or the result. A node has won when its own id comes back. A restart forgets everything.
# Why it is live without bounds: crashes end (assumed), and each node repeats its message forever.
# While nobody knows a result, the greatest id travels round the ring and wins. Only this id can
# win, and any node that knows the result passes it on, so it reaches all.
spec ElectionRing

order Node

message Candidate(id: Node) from Node to Node
message Elected(id: Node) from Node to Node
network fair lossy, duplicating, reordering

define lowest = min n in Node
define highest = max n in Node
define successor(n in Node) = if n == highest then lowest else n.next

role Node
    volatile best: Node = self
    volatile leader: Node? = none

    timeout gossip
        fair
        if leader == none
            send Candidate(best) to successor(self)
        else
            send Elected(the leader) to successor(self)

    on Candidate(m)
        if m.id == self
            leader := self
        elif m.id > best
            best := m.id

    on Elected(m)
        leader := m.id

invariant OnlyTheHighestWins
    forall n in Node: n.leader == none or n.leader == highest

reachable AllKnow
    forall n in Node: n.leader != none

liveness RingAgrees
    assuming no Node.crash
    eventually always forall n in Node: n.leader == highest

instance small
    Node = 3
    crashes <= 1
