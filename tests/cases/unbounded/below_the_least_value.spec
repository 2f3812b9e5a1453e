# The lower end is real.
#
# command: check
# status Range: violated
# command: prove
# assurance: not proved
spec Unbounded
type Count = 0..
state n: Count = 0
action down
    n := n - 1
invariant Low
    n <= 0
instance small
    Count <= 3
