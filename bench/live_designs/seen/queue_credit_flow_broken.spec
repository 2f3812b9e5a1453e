# Mistake: the consumer reports its total only after an item, and never on a timer. If the reports of
# a whole window are lost, both sides wait for each other forever.
spec QueueCreditFlowBroken

type Count = 0..

define Window = 2

message Item(number: Count) from Producer to Consumer
message Credit(total: Count) from Consumer to Producer

network fifo for Item
network fair lossy, duplicating, reordering

single role Producer
    durable produced: Count = 0
    durable shipped: Count = 0
    durable credited: Count = 0

    action produce
        produced := produced + 1

    action ship
        fair
        require shipped < produced and shipped < credited + Window
        shipped := shipped + 1
        send Item(shipped) to Consumer

    on Credit(m)
        credited := max(credited, m.total)

single role Consumer
    durable buffer: Seq[Count, Count] = []
    durable consumed: Count = 0

    on Item(m)
        fair
        buffer := append(buffer, m.number)

    action consume
        fair
        require buffer != []
        buffer := tail(buffer)
        consumed := consumed + 1
        send Credit(consumed) to Producer

invariant BufferNeverOverflows
    length(Consumer.buffer) <= Window

invariant ConsumedInOrder
    Consumer.buffer != [] => head(Consumer.buffer) == Consumer.consumed + 1

reachable WindowReopened
    Consumer.consumed > Window

liveness ItemsAreConsumed
    forall n in Count: Producer.produced >= n leads to Consumer.consumed >= n

instance small
    Count <= 5
