# A lie is not delayed if the bound on its ghost update could then cut it.
#
# command: check
# status I: violated
spec T
type C = 0..
sort A
message M from A to B
network reordering
constant bad: Set[A]
role A
    fault byzantine where self in bad
single role B
    durable t: C = 0
    on M(m)
        t := t + 1
ghost g: C = 0
after A.lie M
    g := B.t + 2
invariant I
    B.t < 2
instance s
    allow deadlock
    C <= 2
    messages <= 3
    A = 1
    bad = 1 of A
