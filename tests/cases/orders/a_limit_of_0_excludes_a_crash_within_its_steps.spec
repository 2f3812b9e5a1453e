# A limit of 0 excludes a crash within its steps.
#
# command: check
# status L: holds
# bounded L: yes

spec T

sort Node
role Node
    durable stuck: Bool = false
    durable done: Bool = false
    timeout flush
        stuck := true
        sync
        stuck := false
    action finish
        fair
        require not stuck
        done := true
liveness L
    forall n in Node: eventually n.done
instance one
    Node = 1
    timeouts <= 0
    crashes <= 1
    allow deadlock
