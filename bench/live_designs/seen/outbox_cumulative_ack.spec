# An outbox with numbered rows. The publisher sends the oldest open row, and the consumer answers with its position.
# The oldest open row is sent again and again until the cursor moves, so it arrives again and again.
# Each arrival is answered with the same position, so an answer arrives and the cursor moves, up to every row.
spec OutboxCumulativeAck

type Position = 0..

message Row(number: Position) from Publisher to Consumer
message Upto(number: Position) from Consumer to Publisher
network fair lossy, reordering

single role Publisher
    durable written: Position = 0
    durable cursor: Position = 0

    action commit                       # the business change and its row are one transaction
        written := written + 1

    timeout publish
        fair
        require cursor < written
        send Row(cursor + 1) to Consumer

    on Upto(m)
        cursor := max(cursor, m.number)

single role Consumer
    durable applied: Position = 0

    on Row(m)
        if m.number == applied + 1
            applied := m.number
        send Upto(applied) to Publisher

invariant NothingIsSkipped
    Publisher.cursor <= Consumer.applied
    Consumer.applied <= Publisher.written

reachable TwoRowsConfirmed
    Publisher.cursor == 2

liveness CursorKeepsMoving
    Publisher.cursor < Publisher.written leads to Publisher.cursor > old(Publisher.cursor)

instance small
    Position <= 3
    messages <= 3
    allow deadlock
