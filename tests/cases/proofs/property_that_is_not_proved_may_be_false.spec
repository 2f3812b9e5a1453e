# Property that is not proved may be false.
#
# command: prove
# status Small: violated
# status Any: holds

spec S
state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
invariant Small
    x < 4
invariant Any
    x >= 0
