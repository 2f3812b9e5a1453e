# A ghost counter that `initially` reads would hide the loop.
#
# command: check
# error: Q0323
spec G
type Count = 0..
state b: Bool = false
state done: Bool = false
state note: Bool = false
ghost g: Count = any
action flip
    fair
    b := not b
action finish
    fair
    require b
    done := true
    note := true
after flip
    g := g + 1
initially g == 0
liveness L
    eventually done
instance i
    Count <= 3

