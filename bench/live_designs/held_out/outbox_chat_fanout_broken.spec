# Mistake: fan-out drops a duplicate without acknowledging it. After one lost acknowledgement, the relay
# repeats the same row forever, and the rows behind it wait.
spec OutboxChatFanoutBroken

type Number = 0..

message Event(number: Number) from Chat to Fanout
message Ack(number: Number) from Fanout to Chat

network fair lossy, duplicating, reordering

single role Chat
    fault crash
    durable written: Number = 0         # the outbox has the rows trimmed + 1 .. written
    durable trimmed: Number = 0
    volatile cursor: Number = trimmed   # the relay's position

    action post
        written := written + 1

    timeout relay
        fair
        require cursor < written
        send Event(cursor + 1) to Fanout

    on Ack(m)
        if m.number > cursor
            cursor := m.number

    action trim
        fair
        require trimmed < cursor
        trimmed := cursor

single role Fanout
    durable delivered: Number = 0

    on Event(m)
        if m.number == delivered + 1
            delivered := m.number
            send Ack(m.number) to Chat

invariant OnlyDeliveredRowsAreTrimmed
    Chat.trimmed <= Chat.cursor <= Fanout.delivered <= Chat.written

reachable Drained
    Chat.written > 1 and Chat.trimmed == Chat.written

liveness EveryRowLeaves
    assuming no Chat.crash
    forall n in Number: Chat.written >= n leads to Chat.trimmed >= n

instance small
    Number <= 3
