# An excluded step can happen before the loop. Variant: without the assumption.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 2
# status Ends: violated
# steps Ends: 2
# loop Ends: 0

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

    always eventually x == 2
