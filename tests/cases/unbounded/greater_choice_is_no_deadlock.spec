# A value beyond the bound would enable the step.
#
# command: check
# states: 3
# status Deadlock: holds
# command: prove
# assurance: proved
spec Unbounded
type Count = 0..
state n: Count = 0
action bid
    pick x in Count where x > n + 1
    n := x
step Grows
    n > old(n)
instance small
    Count <= 3
