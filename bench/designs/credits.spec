# Credit-based flow control: a sender spends one credit for each frame, and gets it back when the frame is consumed.
spec Credits

sort Sender

constant window: Int
assume window > 0

message Frame from Sender to Receiver
message Credit from Receiver to Sender

network fifo

role Sender
    durable credits: 0..window = window

    action transmit
        require credits > 0
        credits := credits - 1
        send Frame to Receiver

    on Credit
        credits := credits + 1

single role Receiver
    durable backlog: Map[Sender, 0..window+1] = []

    on Frame(m)
        backlog[m.from] := backlog[m.from] + 1

    action consume(s in Sender)
        require backlog[s] > 0
        backlog[s] := backlog[s] - 1
        send Credit to s

invariant NoOverflow
    forall s in Sender: Receiver.backlog[s] <= window

invariant NoCreditLeaks
    forall s in Sender: s.credits + copies(flying Frame from s) + Receiver.backlog[s] + copies(flying Credit to s) == window

reachable Full
    exists s in Sender: Receiver.backlog[s] == window

instance small
    Sender = 2
    window = 3
    expect states 400
