# A request that changes nothing is late too, if `after` names it.
#
# command: check
# status Guarded: violated
spec ObservedRequests

state held: Bool = false
ghost unguarded: Bool = false

procedure hold(wanted in Bool)
    held := wanted

procedure charge()
    skip

single role Api
    process run
        call hold(true) without faults
        call charge() on timeout skip
        call hold(false) without faults

after charge
    unguarded := unguarded or not held

invariant Guarded
    not unguarded

instance one
    messages <= 1
