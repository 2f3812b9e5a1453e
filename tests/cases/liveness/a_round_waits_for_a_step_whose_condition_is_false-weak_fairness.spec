# A round waits for a step whose condition is false. Variant: weak fairness.
#
# command: check
# status Ends: holds

spec Counts
sort Node
message Tick to Node
network synchronous
role Node
    durable count: 0..2 = 0
    action step
        fair where false
        require count < 2
        count := count + 1
        send Tick to self
    on Tick

        skip
liveness Ends
    forall n in Node: eventually n.count == 2
instance two
    Node = 2
    allow deadlock
