# When the timeouts end, so do the late requests.
#
# command: check
# status Settles: holds
spec LateRequestsEnd
sort Node
state lamp: Bool = false

procedure switch_on()
    lamp := true

procedure switch_off()
    lamp := false

role Node
    durable started: Bool = false
    process run
        fair
        if not started
            started := true
            call switch_on() on timeout retry
        call switch_off() on timeout retry

liveness Settles
    assuming no Node.timeout
    assuming no Node.crash
    eventually always not lamp

instance one
    Node = 1
    messages <= 2
