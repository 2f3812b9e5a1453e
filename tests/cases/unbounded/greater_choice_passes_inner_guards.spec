# In each state, only a value beyond the bound passes a branch, a `pick` or a call.
#
# command: check
# states: 5
# status Deadlock: holds
spec Unbounded
type Count = 0..
state way: 0..4 = any
procedure above(x in Count)
    require x > 5
action bid(x in Count)
    if way == 0
        if x <= 5
            require way > 0
    elif way == 1
        pick y in {x} minus {0, 1, 2, 3}
    elif way == 2
        pick y in {x} where y > 5
    elif way == 3
        above(x)
    else
        if x > 5
            way := 0
        require way == 0
instance small
    Count <= 3
