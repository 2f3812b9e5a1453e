# An instance in which the type has no value is rejected.
#
# command: check
# error: Q0509
spec Unbounded
type Count = 5..
state n: Count? = none
action put(x in Count)
    n := x
instance small
    Count <= 3
