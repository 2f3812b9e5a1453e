# exit 1: without the view, the shortest violation has two steps.
spec V
state x: 0..9 = 0
state h: Bool = false
action up
    x := min(x + 1, 5)
action arm
    h := true
action jump
    require h
    x := 5
invariant P
    x != 5
instance a
    view without h
    expect violated P after 5 steps
