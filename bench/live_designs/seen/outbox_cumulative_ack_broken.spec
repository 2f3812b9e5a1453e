# Mistake: the publisher sends the newest row instead of the oldest open one.
# Two rows are committed before the first poll. The consumer refuses row 2 because of the gap and answers 0,
# and the publisher sends row 2 again, forever (livelock).
spec OutboxCumulativeAckBroken extends outbox_cumulative_ack

role Publisher
    replace timeout publish
        fair
        require cursor < written
        send Row(written) to Consumer

instance small
    Position <= 3
    messages <= 3
    allow deadlock
