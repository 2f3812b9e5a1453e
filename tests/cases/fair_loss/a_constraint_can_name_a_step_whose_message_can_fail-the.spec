# A constraint can name a step whose message can fail. Variant: the.
#
# command: check
# status I: violated

spec The
message M(t: Bool) from A to B
message N from A to B
network fair lossy, duplicating, reordering
single role A
    durable t: Bool? = true
    action go
        fair
        send M(the t) to B
        send N to B
single role B
    durable got: Bool = false
    on M
        got := true
    on N
        skip
invariant I
    not B.got
instance i
    allow deadlock
    constraint (not taken A.go) or A.t == true
