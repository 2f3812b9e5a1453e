# The guard that would disable the cut step follows the call and the branch.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec Unbounded
type Count = 0..
state total: Count = 0
procedure grow
    total := total + 1
action add
    if total >= 0
        grow()
    require total <= 3
reachable R
    total > 0
instance i
    Count <= 3
