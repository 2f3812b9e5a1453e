# A service commits events to an outbox table, and its relay publishes them one at a time and moves a
# cursor on each acknowledgement. A commit wakes the relay, a periodic poll covers wake-ups that a crash
# loses, and a publish is resent until it is acknowledged, so each event reaches the broker.
spec OutboxOrderedRelay

sort Event
type Offset = 0..

message Publish(id: Offset, event: Event) from Service to Broker
message Ack(id: Offset) from Broker to Service

network fair lossy, duplicating, reordering

single role Service
    fault crash

    durable outbox: Seq[Offset, Event] = []
    durable cursor: Offset = 0          # the last acknowledged row
    volatile awake: Bool = false
    volatile in_flight: Bool = false

    action commit(e in Event)
        outbox := append(outbox, e)
        awake := true

    timeout poll
        fair
        awake := true

    action fetch
        fair
        require awake and not in_flight
        if cursor < length(outbox)
            in_flight := true
            send Publish(cursor + 1, outbox[cursor + 1]) to Broker
        else
            awake := false

    timeout resend
        fair
        require in_flight
        send Publish(cursor + 1, outbox[cursor + 1]) to Broker

    on Ack(m)
        if in_flight and m.id == cursor + 1
            cursor := m.id
            in_flight := false

single role Broker
    durable topic: Seq[Offset, Event] = []

    on Publish(m)
        if m.id == length(topic) + 1
            topic := append(topic, m.event)
        if m.id <= length(topic)
            send Ack(m.id) to Service

invariant TopicIsPrefixOfOutbox
    length(Broker.topic) <= length(Service.outbox)
    forall i in 1..length(Broker.topic): Broker.topic[i] == Service.outbox[i]

invariant CursorSkipsNothing
    Service.cursor <= length(Broker.topic)

reachable TwoRelayed
    Service.cursor == 2

liveness EventsArePublished
    assuming no Service.crash
    forall i in Offset: length(Service.outbox) >= i leads to length(Broker.topic) >= i

instance small
    Event = 2
    Offset <= 3
