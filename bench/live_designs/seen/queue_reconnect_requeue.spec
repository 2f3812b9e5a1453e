# A broker pushes jobs over TCP, one unacknowledged job per consumer, and requeues
# that job when the consumer reconnects. It makes progress because the oldest job
# goes first, every delivery is acknowledged, even a repeat, and crashes end.
spec QueueReconnectRequeue

sort Consumer
order Id from zero

message Open from Consumer to Broker
message Opened from Broker to Consumer
message Deliver(id: Id) from Broker to Consumer
message Ack(id: Id) from Consumer to Broker
network fifo, breaking
fair handlers

state processed: Set[Id] = {}  # a table that the consumers share

single role Broker
    durable last: Id = zero
    durable ready: Set[Id] = {}
    durable unacked: Map[Consumer, Id?] = []

    action publish
        last := last.next
        ready := ready union {last}

    action dispatch(c in Consumer)
        fair
        require ready != {} and unacked[c] == none
        let oldest = min i in ready
        ready := ready minus {oldest}
        unacked[c] := oldest
        send Deliver(oldest) to c

    on Ack(m)
        if unacked[m.from] == m.id
            unacked[m.from] := none

    on Open(m)
        if unacked[m.from] != none
            ready := ready union {the unacked[m.from]}
            unacked[m.from] := none
        send Opened to m.from

role Consumer
    fault crash
    volatile connecting: Bool = false
    volatile job: Id? = none

    on restart
        connecting := true
        send Open to Broker

    on Opened
        connecting := false

    on Deliver(m)
        if not connecting
            job := m.id

action work(c in Consumer)
    fair
    require c.job != none
    processed := processed union {the c.job}
    send Ack(the c.job) from c to Broker
    c.job := none

define held(i in Id) = i in Broker.ready or (exists c in Consumer: Broker.unacked[c] == i)

invariant NoJobIsLost
    forall i in Id where zero < i and i <= Broker.last: held(i) or i in processed

liveness JobsAreSettled
    assuming no Consumer.crash
    forall i in Id: held(i) leads to not held(i)

instance small
    Consumer = 2
    Id = 4
    crashes <= 2
