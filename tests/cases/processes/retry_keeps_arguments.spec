# `retry` repeats the arguments, also if its handler uses the same procedure with others in between.
#
# command: check
# status SameValue: holds
# status Retried: reached
spec RetryKeepsArguments

state first: Set[0..3] = {}

procedure put(v in 0..3)
    first := first union {v}

single role Api
    durable count: 0..1 = 0
    durable retried: Bool = false

    procedure store(v in 0..3)
        call put(v)

    process run
        require count == 0
        store(count + 1) on timeout
            count := 1
            store(count + 2) on timeout skip
            retried := true
            wait
            retry
        count := 1
        ended: wait

invariant SameValue
    first subset {1, 3}
    Api.run is ended => 1 in first

reachable Retried
    Api.run is ended and Api.retried

instance only
    messages <= 0
    allow deadlock
