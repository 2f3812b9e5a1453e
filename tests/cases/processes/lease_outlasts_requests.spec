# A proof can rely on the late requests in transit, also on those that a crash leaves of several threads.
#
# command: prove
# status Good: holds
spec LeaseOutlastsRequests
sort Thread
state lease: Bool = true
state bad: Bool = false

procedure write()
    bad := bad or not lease

action expire
    require not flying write and forall t in Thread: Api.run(t) is idle
    lease := false
    Api.over := true

single role Api
    durable over: Bool = false
    process run(t in Thread)
        require not over
        call write()

invariant Good
    not bad

lemma Quiet
    not lease => Api.over and not flying write and forall t in Thread: Api.run(t) is idle

instance i
    Thread = 2
    messages <= 2
    allow deadlock
