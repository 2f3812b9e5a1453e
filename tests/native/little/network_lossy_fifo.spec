spec Network                        # asking everyone, answering, counting answers

order Round
sort Client
sort Server

message Ask(round: Round) from Client to Server
message Answer(round: Round, ok: Bool) from Server to Client
message Cancel from Client to Server

network lossy, fifo

role Client
    volatile round: Round? = none
    volatile heard: Set[Server] = {}

    action ask(r in Round)
        require round < r
        round := r
        heard := {}
        send Ask(r) to each s in Server

    on Answer(m)
        if round == m.round and m.ok
            heard := heard union {m.from}

    action give_up(s in Server)
        require round != none and heard == {}
        round := none
        send Cancel to s

role Server
    durable last: Round? = none

    on Ask(m)
        if last < m.round
            last := m.round
            send Answer(m.round, true) to m.from
        else
            send Answer(m.round, last == m.round) to m.from

    on Cancel
        last := none

invariant HeardWasSent
    forall c in Client, s in c.heard: sent Answer(_, true) from s to c

lemma AnswersFollow
    forall r in Round, s in Server, c in Client where sent Answer(r, _) from s to c: sent Ask(r) from c to s

reachable AllHeard
    exists c in Client: forall s in Server: s in c.heard

reachable Refused
    exists m in sent Answer: not m.ok

instance small
    Round = 1
    Client = 1
    Server = 2
    messages <= 4
    crashes <= 1
    allow deadlock

instance counted
    Round = 2
    Client = 1
    Server = 2
    messages <= 3
    allow deadlock
