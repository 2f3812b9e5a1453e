# No value beyond the bound would enable the step.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 1
spec Unbounded
type Count = 0..
state n: Count = 2
action spend(x in Count)
    require x > 0 and x <= n
    n := n - x
instance small
    Count <= 3
