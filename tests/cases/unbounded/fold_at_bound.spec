# A step is cut if it stores a sequence that is too long, also if a `fold` builds it.
#
# command: check
# engines: native
# states: 49
# status I: holds
spec Flush
type Count = 0..
state q: Seq[Count, 0..3] = []
state r: Seq[Count, 0..3] = []
action push(v in 0..1)
    q := append(q, v)
action flush
    r := fold x in q from a = r: append(a, x)
    q := []
invariant I
    length(r) >= 0
instance s
    Count <= 2
