# `fair where run is not idle` lets a thread end, but does not make it start. `taken` sees the arguments of a call.
#
# command: check --keep-going
# status Ends: holds
# status Starts: violated
# status WritesOne: holds
# status WritesTwo: violated
# status EndsDespiteTimeouts: violated
spec FairWithoutStart

sort Thread
state value: 0..2 = 0

procedure put(v in 0..2)
    value := v

single role Api
    fault crash where false
    durable one: 1..2 = 1

    process run(t in Thread)
        fair where run is not idle
        call put(one) on timeout retry

liveness Ends
    assuming no Api.timeout
    forall t in Thread: Api.run(t) is put leads to Api.run(t) is idle

liveness Starts
    assuming no Api.timeout
    eventually value == 1

liveness WritesOne
    assuming no Api.timeout
    forall t in Thread: Api.run(t) is put and not Api.run(t).put.done leads to taken put(1)

liveness WritesTwo
    assuming no Api.timeout
    forall t in Thread: Api.run(t) is put leads to taken put(2)

liveness EndsDespiteTimeouts
    forall t in Thread: Api.run(t) is put leads to Api.run(t) is idle

instance two
    Thread = 2
    messages <= 0
