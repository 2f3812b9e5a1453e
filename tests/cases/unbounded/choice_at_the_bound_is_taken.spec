# A step that chooses the bound is taken, also through a branch, a `pick` and a call that can disable it.
#
# command: check
# status Low: violated
# steps Low: 1
spec Unbounded
type Count = 0..
state n: Count = 0
procedure store(x in Count)
    require x > n
    n := x
action bid(x in Count)
    if x > 0
        require x != n
    pick y in {x} where y > 1
    store(y)
invariant Low
    n < 3
instance small
    Count <= 3
