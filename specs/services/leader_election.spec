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

# --- proof ----------------------------------------------------------------------------------------

# `quorate infer` has found these lemmas.

lemma ReleasedMeansIdle
    forall c in Candidate: c.released => c.run is idle

lemma LeaseMeansGet2ResultHolder
    forall c in Candidate:
        lease.holder == c and c.run.get_2.result != none => c.run.get_2.result.holder == c

lemma FromUpdateMeansIsHolder
    forall c in Candidate: (c.run is update or c.run is get_2 or c.run is update_3) => c.is_holder

lemma LeaseAboveZeroMeansStarted
    zero < lease.version => lease.writer != none and lease.writer.started

lemma LeaseAtMostUpdate3SeenMeansLease
    forall c in Candidate:
        lease.version <= c.run.update_3.seen and lease.writer != none => lease.holder == c

lemma IsHolderMeansLease
    forall c in Candidate: c.is_holder and lease.version <= c.cached => lease.holder == c

lemma LeaseMeansNoUpdate3ResultAndSameLease
    lease.holder != none =>
        lease.holder.run.update_3.result == none and lease.writer == lease.holder

lemma UpdateMeansSeenAtMostLease
    forall m in flying update: m.seen <= lease.version

lemma UpdateMeansHolderIsWriterOrLeaseIsWriter
    forall m in flying update:
        lease.version <= m.seen => m.holder == m.writer or lease.holder == m.writer

lemma NotIsHolderExcludesReleased
    forall c in Candidate: not c.is_holder => not c.released

lemma UpdateMeansLease
    forall m in flying update, c in Candidate:
        m.holder == c and c.is_holder and lease.version <= m.seen => lease.holder == c

lemma IsHolderMeansStarted
    forall c in Candidate: c.is_holder => c.started

lemma Get2ResultMeansAfterGet2
    forall c in Candidate: c.run.get_2.result != none => c.run.get_2.done

lemma NotIdleMeansStarted
    forall c in Candidate: c.run is not idle => c.started

lemma UpdateMeansStarted
    forall m in flying update: m.writer.started

lemma AtUpdateMeansCachedIsUpdateSeen
    forall c in Candidate:
        c.run is update and not c.run.update.done => c.cached == c.run.update.seen

lemma Update3SeenIsAtMostLease
    forall c in Candidate: c.run.update_3.seen <= lease.version

lemma Get2ResultMeansGet2ResultIsLease
    forall c in Candidate:
        c.run.get_2.result != none and lease.version <= c.run.get_2.result.version =>
            c.run.get_2.result == lease

lemma CachedIsAtMostLease
    forall c in Candidate: c.cached <= lease.version

lemma LeaseAtMostUpdateResultMeansLease
    forall c in Candidate: lease.version <= c.run.update.result => lease.holder == c

lemma GetResultMeansGetResultIsLease
    forall c in Candidate:
        c.run.get.result != none and lease.version <= c.run.get.result.version =>
            c.run.get.result == lease

lemma LeaseAtMostUpdate2ResultMeansLease
    forall c in Candidate: lease.version <= c.run.update_2.result => lease.holder == c

lemma Update3ResultMeansAfterUpdate3
    forall c in Candidate: c.run.update_3.result != none => c.run.update_3.done

lemma UpdateMeansHolderIsWriter
    forall m in flying update:
        m.writer.run is not idle => m.holder == m.writer and m.seen <= m.writer.cached

lemma AtUpdate2MeansCachedIsUpdate2Seen
    forall c in Candidate:
        c.run is update_2 and not c.run.update_2.done => c.cached == c.run.update_2.seen

lemma AfterUpdateMeansLeaseIsNotCached
    forall c in Candidate: c.run.update.done => lease.version != c.cached

lemma LeaseIsClosed
    forall c in Candidate:
        lease.writer != none and flying update(the lease.writer, c, lease.version) =>
            lease.holder == c

lemma GetResultMeansAfterGet
    forall c in Candidate:
        c.run.get.result != none => c.run.get.done and c.cached <= c.run.get.result.version

lemma NotIdleMeansLease
    forall c in Candidate:
        c.run is not idle and lease.writer == c and c.run.update_3.result == none =>
            lease.holder == c

lemma Update2ResultMeansAfterUpdate2
    forall c in Candidate:
        c.run.update_2.result != none =>
            c.run.update_2.done and the c.run.update_2.result <= lease.version and
            c.cached <= the c.run.update_2.result

lemma AboveCachedMeansAtLeastUpdateResult
    forall c in Candidate, v in Version: c.cached < v => c.run.update.result <= v

lemma UpdateResultMeansAfterUpdate
    forall c in Candidate:
        c.run.update.result != none => c.run.update.done and c.cached <= the c.run.update.result

instance repaired
    Candidate = 2
    Version = 4
    messages <= 1
    expect states 15489 up to symmetry
