# A broker deletes records once every consumer group has committed them.
# Consumers retry their fetches, and resume from their checkpoint after a crash.
spec LogRetention

sort Consumer
type Offset = 0..

message Fetch(offset: Offset) from Consumer to Broker
message Batch(first: Offset, upTo: Offset) from Broker to Consumer
message Commit(offset: Offset) from Consumer to Broker

network lossy, duplicating, reordering

single role Broker
    durable logStart: Offset = 0
    durable logEnd: Offset = 0
    durable committed: Map[Consumer, Offset] = []

    action produce
        logEnd := logEnd + 1

    on Fetch(m)
        if logStart <= m.offset and m.offset < logEnd
            send Batch(m.offset, logEnd) to m.from

    on Commit(m)
        committed[m.from] := max(committed[m.from], m.offset)

    action trim
        require forall c in Consumer: committed[c] > logStart
        logStart := logStart + 1

role Consumer
    fault crash

    durable checkpoint: Offset = 0
    volatile position: Offset = checkpoint

    timeout poll
        send Fetch(position) to Broker

    on Batch(m)
        if m.first == position
            position := m.upTo

    action save
        checkpoint := position

    timeout report
        require checkpoint > 0
        send Commit(checkpoint) to Broker

invariant OffsetInRange
    forall c in Consumer: Broker.logStart <= c.position and c.position <= Broker.logEnd

reachable Trimmed
    Broker.logStart > 0

instance small
    Consumer = 2
    Offset <= 1
    expect states 152
