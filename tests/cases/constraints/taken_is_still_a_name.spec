# `taken` is still a name.
#
# command: check
# status S: holds

spec T

state n: 0..2 = 0
action up
    require n < 2
    n := n + 1
action reset
    n := 0
define taken(k in 0..3) = k > 0
step S
    taken (n + 1) and (taken up => taken(n))
instance i
