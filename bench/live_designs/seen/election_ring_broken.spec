# Nodes in a ring elect the one with the greatest id. Each repeats to its successor the best id that
# it knows, or the result. A node has won when its own id comes back. A restart forgets everything.
# BUG: only the winner repeats the result; the others forward it once, when they learn it. The
# winner's successor learns the result, and its one message is lost. The third node stays without a
# leader forever.
spec ElectionRingBroken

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
        elif leader == self             # BUG: the others must repeat it too
            send Elected(the leader) to successor(self)

    on Candidate(m)
        if m.id == self
            leader := self
        elif m.id > best
            best := m.id

    on Elected(m)
        if leader == none
            send Elected(m.id) to successor(self)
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
