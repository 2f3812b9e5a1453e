# An initial state outside of a constraint is not counted.
#
# command: check --keep-going
# states: 1

spec Starts
state n: 0..2 = any
action stay
    n := n
invariant Low
    n < 2
instance i
    constraint n == 1
    expect violated Low after 0 steps
