# A primary streams its log to the backups over TCP, and confirms a write when all backups have it.
spec Backup

sort Replica
sort Value
type Offset = 0..

message Append(value: Value) from Primary to Replica
message Ack(upto: Offset) from Replica to Primary

network fifo

single role Primary
    durable log: Seq[Offset, Value] = []
    durable acked: Map[Replica, Offset] = []
    durable confirmed: Offset = 0

    action write(v in Value)
        log := append(log, v)
        send Append(v) to each r in Replica

    on Ack(m)
        acked[m.from] := m.upto

    action confirm
        require forall r in Replica: acked[r] > confirmed
        confirmed := confirmed + 1

role Replica
    durable copy: Seq[Offset, Value] = []

    on Append(m)
        copy := append(copy, m.value)
        send Ack(length(copy)) to Primary

invariant CopiesArePrefixes
    forall r in Replica: length(r.copy) <= length(Primary.log) and r.copy == Primary.log[..length(r.copy)]

invariant ConfirmedIsEverywhere
    forall r in Replica: Primary.confirmed <= length(r.copy)

reachable Confirmed
    Primary.confirmed != 0

instance small
    Replica = 2
    Value = 2
    Offset <= 3
    allow deadlock
    expect states 1373
