# No round follows when all nodes have stopped. Variant: taken.
#
# command: check

spec T

sort Node
network synchronous
message Note from Node to Node
role Node
    fault stop
    fault crash
    volatile awake: Bool = false
    action wake
        awake := true
    on Note
        skip
instance one
    Node = 1
    allow deadlock
    expect violated L
liveness L
    always eventually taken next round
