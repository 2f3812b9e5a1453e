# exit 1: `Low` is false after 30 steps.
spec InvariantAfterHunted
state x: 0..40 = 0
action up
    x := min(x + 1, 40)
invariant Known
    x != 1
invariant Low
    x < 30
instance i
    expect violated Known by hunt
