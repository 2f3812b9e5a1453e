# Strong fairness in rounds keeps its condition. Variant: the condition is 1.
#
# command: check
# engines: native
# status Ends: violated

spec Counts
sort Node
message Tick to Node
network synchronous
role Node
    durable count: 0..2 = 0
    action step
        strongly fair where count == 1
        require count < 2
        count := count + 1
        send Tick to self
    action rest
        skip
    on Tick

        skip
liveness Ends
    forall n in Node: eventually n.count > 0
instance two
    Node = 2
    allow deadlock
