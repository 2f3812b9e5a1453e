# The node does not stay down.
#
# command: check
# status Back: holds

spec Talk
sort Store
sort Client
message Say(n: 1..4) from Store to Client
message Echo(n: 1..4) from Client to Store
network fifo, breaking
role Store
    durable done: 0..2 = 0
    durable echoes: Set[1..4] = {}
    action greet(c in Client)
        require done == 0
        done := 1
        send Say(1) to c
    action write(c in Client)
        require done == 1
        done := 2
        send Say(2) to c
        send Say(3) to c
        sync
    on Echo(m)
        echoes := echoes union {m.n}
    on restart
        send Say(4) to each c in Client
role Client
    durable heard: Set[1..4] = {}
    on Say(m)
        fair
        heard := heard union {m.n}
        send Echo(m.n) to m.from
instance one
    Store = 1
    Client = 1
    crashes <= 1
    allow deadlock
liveness Back
    forall c in Client: sent Say(4) to c leads to 4 in c.heard
