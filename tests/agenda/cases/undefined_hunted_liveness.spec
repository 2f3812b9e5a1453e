# exit 1: the hunted liveness property is undefined after eight steps.
spec L
state x: 0..9 = 0
action up
    x := min(x + 1, 8)
liveness Live
    eventually x == 8
    eventually always 10 / (8 - x) >= 0
instance hunted
    expect violated Live by hunt
