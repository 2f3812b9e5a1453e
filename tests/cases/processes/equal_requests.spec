# Two equal requests can both be late.
#
# command: check
# status AtMostOneIsMissed: violated
spec EqualRequests
sort Node
state count: 0..3 = 0
state seen: 0..3 = 0

procedure add()
    count := count + 1

procedure look()
    seen := count

role Node
    durable tries: 0..2 = 0
    volatile done: Bool = false
    process run
        require tries == 0
        while tries < 2
            tries := tries + 1
            call add() on timeout continue
        call look()
        done := true

invariant AtMostOneIsMissed
    forall n in Node: n.done => count <= seen + 1

instance one
    Node = 1
    crashes <= 0
    allow deadlock
    messages <= 2
    expect violated AtMostOneIsMissed
