# A sequence that is too long is cut in each place that stores it.
#
# command: check
# engines: native
# states: 16
# status Short: holds
spec Unbounded
type Count = 0..
record Box(items: Seq[Count, Bool])
message Batch(items: Seq[Count, Bool]) from Node to Node
network fifo
single role Node
    durable q: Seq[Count, Bool] = [true]
    durable box: Box? = none
    durable all: Set[Seq[Count, Bool]] = {}
    durable table: Map[Bool, Seq[Count, Bool]] = [b in Bool -> []]
    durable few: Seq[0..3, Bool] = [true, true, true]
    action store(way in 0..4, long in Bool)
        let s = if long then q + q else q
        if way == 0
            box := Box(s)
        elif way == 1
            all := all union {s}
        elif way == 2
            table[true] := s
        elif way == 3
            send Batch(s) to Node
        else
            q := few
    on Batch(m)
        q := m.items
invariant Short
    length(Node.q) == 1
instance small
    Count <= 1
    messages <= 1
