# A step without effect is not cut.
#
# command: check

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
fair reset
liveness L
    eventually n == 1
instance i
    constraint n > old(n)
    expect violated L
