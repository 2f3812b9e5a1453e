# A producer buffers records and sends them to a broker over one connection, one batch at a time. A
# batch leaves when it is full or its linger timer has fired. A full buffer blocks the caller.
# BUG: a flush cancels the timer even if records remain. Three records are produced, a full batch
# takes two, and the application produces no more. The third has no timer, and stays in the buffer
# forever.
spec QueueBatchLingerBroken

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
        armed := false                  # BUG: the remainder needs a timer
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
