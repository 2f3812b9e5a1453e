# The bound cuts the store, but the guard after it would disable the step.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec Unbounded
type Count = 0..
state total: Count = 0
action add(x in Count)
    total := total + x
    require x > 0 and total <= 2
reachable R
    total > 0
instance i
    Count <= 3
