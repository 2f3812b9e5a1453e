# exit 1: `x` leaves its range, also if only one property is checked.
spec RangeAfterExpected
state x: 0..9 = 0
action up
    x := x + 1
invariant Known
    x != 1
instance i
    allow deadlock
    expect violated Known
    check Known
