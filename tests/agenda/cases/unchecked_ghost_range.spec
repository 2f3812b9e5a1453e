# exit 1: a ghost that only an unchecked property reads leaves its range.
spec G
state x: Bool = false
ghost g: 0..700 = 0
action up
    x := not x
after up
    g := g + 1
invariant P
    x or not x
invariant L
    g >= 0
instance a
    check P
