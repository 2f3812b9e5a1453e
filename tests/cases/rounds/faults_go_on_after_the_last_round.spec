# Faults go on after the last round.
#
# command: check

spec Beats
sort Node
message Beat from Node to Node
network synchronous
role Node
    fault link
    durable heard: Bool = false
    action tick
        require false
        send Beat to each n in Node where n != self
    on Beat(m)
        heard := true
liveness Goal
    forall m, n in Node: eventually always m.reaches(n)
instance two
    Node = 2
    allow deadlock
    expect violated Goal
fair Node.mend Node
