# An excluded step can happen before the loop. Variant: with the assumption.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 2
# status Ends: holds

spec T

state x: 0..2 = 0
action up
    fair
    require x < 2
    x := x + 1
action reset
    require x == 1
    x := 0
liveness Ends
    assuming no reset
    always eventually x == 2
