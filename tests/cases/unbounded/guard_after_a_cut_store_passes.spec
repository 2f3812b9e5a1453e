# With a greater bound, the step passes the guard after its store.
#
# command: check
# status Deadlock: holds
spec Unbounded
type Count = 0..
state total: Count = 0
action add
    total := total + 1
    require total > 0
reachable R
    total > 0
instance i
    Count <= 3
