# A type without a least value is cut at both ends, and has a default.
#
# command: check
# states: 7
# command: prove
# assurance: proved
spec Unbounded
type Count = ..
state n: Map[Bool, Count] = []
action move(to_side in Bool)
    n[to_side] := n[to_side] + 1
    n[not to_side] := n[not to_side] - 1
invariant Balanced
    n[true] + n[false] == 0
instance small
    Count <= 3
