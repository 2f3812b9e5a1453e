# Compiled code cuts the step.
#
# command: check
# engines: native
# states: 2

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
instance i
    constraint old(n) == 0
