# `taken` is refused within old.
#
# command: check
# error: Q0434

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
step S
    old(taken up)
instance i
