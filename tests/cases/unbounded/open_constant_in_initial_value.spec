# An open constant has only the values for which the initial state is within the bound.
#
# command: check
# states: 3
# status Above: holds
# command: prove
# assurance: proved
spec Unbounded
type Count = 0..
constant c: Count
state n: Count = c + 1
state q: Seq[Count, Count] = [c + 1]
action stay
    skip
invariant Above
    n > c
instance small
    Count <= 3
