# Continued search decides all properties.
#
# command: check --keep-going
# engines: native, reduced, bmc
# assurance: violated
# states: 6
# status Low: violated
# steps Low: 3
# status Lower: violated
# steps Lower: 2
# status Small: holds

spec T

state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
action reset
    require x == 5
    x := 0
invariant Low
    x < 3
invariant Lower
    x < 2
invariant Small
    x <= 5
