# Undefined premise is not evaluated behind a true guard.
#
# command: check
# status I: holds

spec T

state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
action reset
    require x == 5
    x := 0
state o: 0..5? = none
invariant I
    x < 9 or ((the o) == 0 => x == 0)
