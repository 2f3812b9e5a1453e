# A view does not bring back a ghost counter, which would hide the loop.
#
# command: check
# status L: violated
spec G
type Count = 0..
state b: Bool = false
state done: Bool = false
state note: Bool = false
ghost g: Count = 0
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

liveness L
    eventually note
instance i
    Count <= 3
    view without note
