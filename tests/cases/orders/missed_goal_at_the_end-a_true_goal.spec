# The end of an order hides no run that misses a goal again and again. Variant: a true goal.
#
# command: check
# status Settles: holds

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
    eventually always flag or not flag
instance i
    Time = 3
