# No greater choice passes this guard, which no rule recognises.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec Unbounded
type Count = 0..
state used: Count = 0
action take(x in Count)
    require x > 0 and x * 2 + used <= 4
    used := used + x
instance i
    Count <= 5
