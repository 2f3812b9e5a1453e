# `on timeout crash` ends the other threads too, leaves each request once, and counts as a timeout and a crash.
#
# command: check
# status AtMostOnce: holds
# status OneCrash: holds
# status BothLate: reached
spec TimeoutCrashes

sort Thread
state count: 0..4 = 0
ghost crashed: 0..2 = 0

procedure add()
    count := count + 1

single role Api
    durable started: Set[Thread] = {}
    durable gave_up: Bool = false

    process run(t in Thread)
        require t not in started
        started := started union {t}
        call add() on timeout
            gave_up := true
            crash

after Api.crash
    crashed := crashed + 1

invariant AtMostOnce
    count + copies(flying add) <= size(Api.started)

invariant OneCrash
    crashed <= 1 and (Api.gave_up => crashed == 1)

reachable BothLate
    Api.gave_up and copies(flying add) == 2

instance two
    Thread = 2
    crashes <= 1
    allow deadlock
