# A ghost cuts steps at its bound even if nothing reads it. So the search for its errors covers the same runs.
#
# command: check
# states: 3
# status Low: holds
# command: prove
# status Low: not holds
spec Unbounded
type Count = 0..
state x: 0..9 = 0
ghost steps: Count = 0
ghost few: 0..4 = 0
action add
    require x < 9
    x := x + 1
after add
    steps := steps + 1
    few := few + 1
invariant Low
    x < 5
instance small
    Count <= 2
