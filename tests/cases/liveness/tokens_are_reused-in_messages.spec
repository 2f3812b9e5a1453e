# Tokens can be numbers, and can be in transit.
#
# command: check
# status L: holds
# bounded L: no

spec T

type Token = 0..
message Show(token: Token) from Server to Server
network fifo
single role Server
    durable newest: Token = 0
    durable waits: Bool = false
    durable done: Bool = false
    action ask
        fair
        require not waits
        waits := true
        newest := newest + 1
        send Show(newest) to Server
    action revoke
        newest := newest + 1
    on Show(m)
        fair
        waits := false
        done := done or m.token == newest
liveness L
    assuming no Server.revoke
    eventually Server.done
instance small
    Token <= 3
    allow deadlock
