# A round ends also if no role has an action.
#
# command: check
# status L: holds

spec T

sort Node
network synchronous
message Note from Node to Node
role Node
    fault link
    durable got: Bool = false
    on Note
        got := true
initially
    forall a, b in Node: send Note from a to b
liveness L
    eventually not flying Note
instance two
    Node = 2
    allow deadlock
