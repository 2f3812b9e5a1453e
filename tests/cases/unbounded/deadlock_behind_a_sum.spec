# A guard that limits a sum with the choice is false for all greater values.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 1
spec Unbounded
type Count = 0..
state used: Count = 0
action take(x in Count)
    require x > 0 and used + x <= 2
    used := used + x
instance i
    Count <= 5
