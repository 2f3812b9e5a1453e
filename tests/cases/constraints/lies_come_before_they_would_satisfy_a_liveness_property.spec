# Lies come before they would satisfy a liveness property.
#
# command: check

spec T

sort A
message M from A to D
role A
    fault byzantine where true
single role D
    durable closed: Bool = false
    durable got: 0..2 = 0
    action close
        closed := true
    on M
        require closed and got < 2
        got := got + 1
instance i
    A = 1
    messages <= 2
    allow deadlock
    expect violated L
network fifo
liveness L
    assuming always eventually D.got == 2
    eventually not (old(D.closed) => D.got > old(D.got))
