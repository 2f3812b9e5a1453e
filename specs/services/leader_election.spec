# Leader election on a lease: a candidate that shuts down releases its lease, and only its own.
#
# After ReleaseOnCancel in kubernetes/client-go at 1bb406b78, which has both repairs. Clocks are
# left out, so a candidate may consider any lease expired.
#
# The bugs, in leader_election_bug.spec: the release trusts the cache, and gives up on a conflict.

spec LeaderElection

sort Candidate
order Version from zero                 # resourceVersion

record Lease(holder: Candidate?, version: Version, writer: Candidate?)
state lease: Lease = Lease(none, zero, none)

procedure get(): Lease
    return lease

procedure update(writer in Candidate, holder in Candidate?, seen in Version): Version?
    if seen != lease.version
        return none                     # 409 Conflict
    lease := Lease(holder, seen.next, writer)
    return lease.version

role Candidate
    durable started: Bool = false
    volatile cached: Version = zero
    volatile is_holder: Bool = false    # according to the cache
    volatile released: Bool = false     # the release has ended without a timeout

    procedure claim(): Bool
        let stored = call update(self, self, cached) on timeout none
        if stored == none
            return false
        cached := stored
        is_holder := true
        return true

    procedure acquire_or_renew()
        if is_holder
            let renewed = claim()
            if renewed
                return
        let current = call get()
        cached := current.version
        is_holder := current.holder == self
        claim()

    procedure release()
        while true                      # repair 1: try again after a conflict
            let fetched = call get()
            if fetched.holder != self   # repair 2: look at the fetched lease
                return
            let cleared = call update(self, none, fetched.version)
            if cleared != none
                return

    process run
        require not started
        started := true
        while true
            acquire_or_renew() on timeout skip
            pick cancelled in Bool
            if cancelled
                break
        if is_holder
            release()
            released := true

# --- properties -----------------------------------------------------------------------------------

step OnlyTheHolderReleases
    lease.holder == none and old(lease.holder) != none => lease.writer == old(lease.holder)

invariant ReleasedIsFree
    forall c in Candidate: c.released => lease.holder != c

reachable BothReleased
    forall c in Candidate: c.released

terminal
    forall c in Candidate: c.run is idle

instance repaired
    Candidate = 2
    Version = 4
    messages <= 1
    expect states 15489 up to symmetry
