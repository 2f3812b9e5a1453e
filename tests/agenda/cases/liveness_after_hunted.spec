# exit 1: `x` never returns to 0.
spec LivenessAfterHunted
state x: 0..4 = 0
action up
    fair
    x := min(x + 1, 4)
invariant Known
    x != 1
liveness Returns
    always eventually x == 0
instance i
    expect violated Known by hunt
