# The token of a message in transit is not reused, although no variable has it.
#
# command: check
# status L: violated

spec T

type Token = 0..
message Show(token: Token) from Server to Server
network fifo
single role Server
    durable newest: Token = 0
    durable age: 0..2 = 0
    durable waits: Bool = false
    durable done: Bool = false
    action ask
        fair
        require not waits
        waits := true
        age := 0
        newest := newest + 1
        send Show(newest) to Server
    action revoke
        fair
        require waits and age < 2
        age := age + 1
        newest := newest + 1
    on Show(m)
        fair
        require age == 2
        waits := false
        done := done or m.token == newest
liveness L
    eventually Server.done
instance small
    Token <= 4
    allow deadlock
