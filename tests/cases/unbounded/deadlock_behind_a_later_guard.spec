# A greater choice passes the first guard, but not the second. So the cut does not show that there is no deadlock.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec Unbounded
type Count = 0..
state n: Count = 0
state open: Bool = true
action bid(x in Count)
    require x > n
    require open
    n := x
    open := false
reachable R
    n > 0
instance i
    Count <= 1
