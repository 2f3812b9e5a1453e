# All violations of a level are reported.
#
# command: check
# status A: violated
# steps A: 3
# status B: violated
# steps B: 3
# status C: unknown

spec T

state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
action reset
    require x == 5
    x := 0
invariant A
    x < 3
invariant B
    x != 3
invariant C
    x < 4
