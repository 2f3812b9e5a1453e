# A cut step is enabled and checked but not followed. Variant: false after the step.
#
# command: check

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
invariant Low
    n <= 0
instance i
    constraint n < old(n)
    expect violated Low after 1 step
