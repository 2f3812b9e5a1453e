# exit 1: a division by zero follows the expected violation.
spec DivisionAfterExpected
state x: 0..9 = 0
action up
    require x < 9
    x := x + 1
    let y = 1 / (7 - x)
invariant Known
    x != 1
instance i
    allow deadlock
    expect violated Known after 1 step
