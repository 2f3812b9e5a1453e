# A ghost that counts the steps of a loop does not hide that the loop goes on forever.
#
# command: check
# status L: violated
spec X
type U = 0..
ghost g: U = 0
state x: Bool = false
state done: Bool = false
action finish
    require not x
    done := true
action a
    require not done
    x := not x
after a
    g := g + 1
fair a
fair finish
liveness L
    eventually done
instance i
    allow deadlock
    U <= 3
