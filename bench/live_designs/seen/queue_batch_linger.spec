# A producer buffers records and sends them to a broker over one connection, one batch at a time. A
# batch leaves when it is full or its linger timer has fired. A full buffer blocks the caller.
# Why it is live without bounds: whenever unsent records exist, the timer runs or has fired. The
# connection is reliable, so each batch is acknowledged, and the next one takes the oldest records.
# Only finitely many records precede a given one.
spec QueueBatchLinger

type Offset = 0..

define BatchSize = 2
define Capacity = 4

message Batch(upto: Offset) from Producer to Broker
message Ack(upto: Offset) from Broker to Producer
network fifo
fair handlers

single role Producer
    durable produced: Offset = 0
    durable shipped: Offset = 0
    durable acked: Offset = 0
    durable armed: Bool = false
    durable due: Bool = false

    action produce
        require produced - acked < Capacity
        if produced == shipped          # the first record starts the timer
            armed := true
        produced := produced + 1

    timeout linger
        fair
        require armed
        armed := false
        due := true

    action flush
        fair
        require shipped == acked and produced > shipped
        require due or produced - shipped >= BatchSize
        shipped := min(produced, shipped + BatchSize)
        due := false
        armed := produced > shipped
        send Batch(shipped) to Broker

    on Ack(m)
        acked := m.upto

single role Broker
    durable stored: Offset = 0

    on Batch(m)
        stored := m.upto
        send Ack(stored) to Producer

invariant OffsetsAreOrdered
    Producer.acked <= Broker.stored <= Producer.shipped <= Producer.produced

reachable SeveralBatches
    Producer.acked > BatchSize

liveness RecordsAreStored
    forall n in Offset: Producer.produced >= n leads to Broker.stored >= n

instance small
    Offset <= 6
