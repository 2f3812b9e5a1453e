# States with queues, sequences, records, options, sets, an order and an open constant.
spec Queues

sort Node
order Round from zero

enum Colour = red, green
record Entry(round: Round, colour: Colour)

constant favourite: Colour

message Ping(round: Round) from Node to Node
message Pong from Node to Node

network fifo

role Node
    durable round: Round = zero
    durable log: Seq[0..2, Entry] = []
    durable heard: Set[Node] = {}
    durable last: Node? = none

    action ping(n in Node)
        require n != self
        round := round.next
        send Ping(round) to n

    on Ping(m)
        if length(log) < 2
            log := append(log, Entry(m.round, favourite))
        send Pong to m.from

    on Pong(m)
        heard := heard union {m.from}
        last := m.from

invariant LastWasHeard
    forall n in Node: n.last != none => n.heard != {}

reachable Green
    exists n in Node: n.log == [Entry(zero.next, green)]

instance three
    Node = 3
    Round = 2
    allow deadlock
