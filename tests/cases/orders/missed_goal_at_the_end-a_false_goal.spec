# The end of an order hides no run that misses a goal again and again. Variant: a false goal.
#
# command: check

spec T

order Time from zero
state now: Time = zero
state flag: Bool = true
action lower
    require flag
    now := now.next
    flag := false
action raise
    fair
    flag := true
liveness Settles
    eventually always flag
instance i
    Time = 3
    expect violated Settles
