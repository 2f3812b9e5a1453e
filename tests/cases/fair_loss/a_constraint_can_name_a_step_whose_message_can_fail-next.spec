# A constraint can name a step whose message can fail. Variant: next.
#
# command: check
# status I: violated

spec Next2
order T from zero
message M(t: T) from A to B
network fair lossy, duplicating, reordering
single role A
    durable t: T = zero
    durable x: Bool = false
    action go
        send M(t.next) to B
    action flip
        x := true
single role B
    on M
        skip
invariant I
    not A.x
instance i
    T = 3
    allow deadlock
    constraint not taken A.go
