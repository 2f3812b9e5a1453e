# A cut step is enabled and checked but not followed. Variant: true after the step.
#
# command: check
# status Low: holds

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
invariant Low
    n <= 1
instance i
    constraint n < old(n)
