# A sequence that is too long differs from all others also in liveness, fairness and constraints.
#
# command: check
# states: 3
# status Grows: holds
spec Unbounded
type Count = 0..
state q: Seq[Count, Bool] = []
action put
    require length(q) < 2
    q := append(q, true)
action clear
    require length(q) == 2
    q := []
fair put
fair clear where q != append(q, true)
liveness Grows
    always eventually q == append(old(q), true)
instance small
    Count <= 2
    constraint q != append(old(q), false)
