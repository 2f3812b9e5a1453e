# Each node follows the member with the fewest restarts, and the lowest id breaks
# ties. It makes progress because heartbeats keep spreading the counts, dead peers
# are dropped, and restarts and false alarms end, so all views become the same.
spec ElectionFewestRestarts

order Node
order Boot from zero

message Heartbeat(boot: Boot) from Node to Node
network fair lossy, reordering

role Node
    fault crash
    fault stop
    durable boot: Boot = zero
    volatile peers: Map[Node, Boot?] = []

    define members = keys(peers) union {self}
    define restarts(n in Node) = if n == self then boot else the peers[n]
    define steadiest = {n in members | forall p in members: restarts(n) <= restarts(p)}
    define leader = min n in steadiest

    on restart
        boot := boot.next

    timeout beat(p in Node)
        fair
        require p != self
        send Heartbeat(boot) to p

    on Heartbeat(m)
        if peers[m.from] < m.boot
            peers[m.from] := m.boot

define alive = {n in Node | not n.stopped}

timeout drop_dead(n in alive, p in Node minus alive)
    fair
    require n.peers[p] != none
    n.peers[p] := none

timeout false_alarm(n in alive, p in alive)
    require n.peers[p] != none
    n.peers[p] := none

invariant CountsAreNotInvented
    forall n, p in Node: n.peers[p] <= p.boot

terminal
    alive == {}

liveness AgreeOnLiveLeader
    assuming no Node.crash
    assuming no false_alarm
    eventually always (forall a, b in alive: a.leader == b.leader and a.leader in alive)

instance small
    Node = 3
    Boot = 2
    messages <= 2
    crashes <= 1
