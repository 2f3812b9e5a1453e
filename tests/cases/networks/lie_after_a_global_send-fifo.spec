# A lie does not wait for a message from outside of roles. Variant: fifo.
#
# command: check

spec T

sort Src
sort Dst
constant faulty: Set[Src]
message M(v: 0..1) from Src to Dst
message Mark from Src to Dst
network fifo
role Src
    fault byzantine where self in faulty
role Dst
    durable open: Bool = false
    durable got: 0..2 = 0
    on M
        require open and got < 2
        got := got + 1
    on Mark
        open := false
state started: Bool = false
action start(s in Src, d in Dst)
    require not started
    started := true
    d.open := true
    send Mark from s to d
invariant I
    forall d in Dst: d.got < 2
instance one
    Src = 1
    Dst = 1
    faulty = {s0}
    messages <= 3
    allow deadlock
    expect violated I after 5 steps
