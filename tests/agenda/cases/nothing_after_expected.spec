# exit 0: the expected violation is the only one.
spec NothingAfterExpected
state x: 0..9 = 0
action up
    require x < 9
    x := x + 1
    assert x < 10
invariant Known
    x != 1
instance i
    allow deadlock
    expect violated Known
