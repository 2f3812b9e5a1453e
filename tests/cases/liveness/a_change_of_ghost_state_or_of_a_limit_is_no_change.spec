# A change of ghost state or of a limit is no change.
#
# command: check
# loop Wakes: 0

spec T

sort Node
role Node
    durable up: Bool = false
    timeout wake
        fair
        up := up
liveness Wakes
    eventually exists n in Node: n.up
instance one
    Node = 1
    timeouts <= 1
    allow deadlock
    expect violated Wakes after 0 steps
