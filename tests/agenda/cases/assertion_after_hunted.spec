# exit 1: the assertion fails after the hunted violation.
spec AssertionAfterHunted
state x: 0..9 = 0
action up
    require x < 9
    x := x + 1
    assert x < 6
invariant Known
    x != 1
instance i
    allow deadlock
    expect violated Known by hunt
