# A call can time out although the role declares no fault.
#
# command: check
# status Once: violated
spec NoFaultLine
sort Node
state charged: 0..2 = 0

procedure charge()
    charged := min(charged + 1, 2)

role Node
    durable started: Bool = false
    process pay
        require not started
        started := true
        call charge() on timeout retry

invariant Once
    charged <= 1

instance one
    Node = 1
    allow deadlock
    messages <= 2
    expect violated Once
