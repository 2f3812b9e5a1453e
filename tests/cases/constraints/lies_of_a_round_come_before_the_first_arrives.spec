# Lies of a round come before the first arrives.
#
# command: check

spec T

sort A
message M(v: Bool) from A to D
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
    constraint old(D.got) == 1 => D.got == 2
    expect violated Few after 5 steps
network synchronous
invariant Few
    D.got < 2
