# A nightly job that runs under a lease with a countdown and a fencing token. Runners can stop for good, except a spare.
# The lease of a stopped runner runs out, and a live runner takes it. From some point on, a tick is slower than
# the steps of a runner, so the holder writes its report while its token is the newest.
spec LeaseFencedCron

sort Runner
order Token from zero
constant spare: Runner

state holder: Runner? = none
state remaining: 0..2 = 0
state newest: Token = zero
state report: Token? = none

role Runner
    fault stop where self != spare
    durable token: Token? = none

action acquire(r in Runner)
    fair
    require not r.stopped and r.token == none
    require report == none and holder == none
    newest := newest.next
    holder := r
    remaining := 2
    r.token := newest

action write_report(r in Runner)
    fair
    require not r.stopped and r.token != none
    if r.token == newest
        report := r.token
    if holder == r
        holder := none
        remaining := 0
    r.token := none

timeout tick
    fair
    require remaining > 0
    remaining := remaining - 1
    if remaining == 0
        holder := none

invariant OnlyTheNewestWrites
    report != none => report == newest

reachable WrittenAfterTakeover
    report != none and (exists r in Runner: r.stopped and r.token != none)

liveness ReportIsWritten
    assuming slow timeouts
    eventually report != none

instance small
    Runner = 3
    Token = 5
    crashes <= 1
    allow deadlock
