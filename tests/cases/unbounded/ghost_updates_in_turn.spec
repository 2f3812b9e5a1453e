# The test for a ghost update sees the updates before it.
#
# command: check
# states: 2
# status Even: holds
spec Unbounded
type Count = 0..
ghost g: Count = 0
state on_duty: Bool = true
action tick
    require on_duty
after tick
    let more = g + 1
    if on_duty
        g := more
    g := g + more - old(g)
invariant Even
    g % 2 == 0
instance small
    Count <= 3
