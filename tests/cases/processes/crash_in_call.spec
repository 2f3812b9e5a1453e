# A request outlives the crash of its caller.
#
# command: check
# status Once: violated
spec CrashInCall
sort Node
state charged: 0..2 = 0

procedure paid(): Bool
    return charged > 0

procedure charge()
    charged := min(charged + 1, 2)

role Node
    fault crash
    process pay
        let known = call paid() on timeout crash
        if not known
            call charge() on timeout crash

invariant Once
    charged <= 1

instance one
    Node = 1
    allow deadlock
    messages <= 2
    expect violated Once
