# A step far beyond the bound is cut, and a property that is false only there is not proved.
#
# command: check
# states: 1
# status Low: holds
# status Deadlock: holds
# command: prove
# status Low: not holds
spec Unbounded
type Count = 0..
state n: Count = 0
action jump
    n := n + 5
invariant Low
    n < 5
instance small
    Count <= 3
