# A lock file on S3: one run at a time changes the state, although the SDK repeats its requests.
#
# After the S3 backend of opentofu/opentofu at bccaba5. A run creates the lock, reads the state,
# adds its resource, writes the state, and deletes the lock. The SDK repeats a request that times
# out, and the first one can still arrive. The repairs are not OpenTofu's. A run can still leave its
# lock behind, if it crashes or its request to create the lock is repeated.
#
# The bugs, in state_lock_bug.spec: a late DELETE or PUT hits the object of the next run.

spec StateLock

sort Run

state lock: Run? = none                 # the lock file, with the ID of its run
state resources: Set[Run] = {}          # the state file

procedure create_lock(r in Run): Bool   # PUT with If-None-Match: *
    if lock != none
        return false
    lock := r
    return true

procedure get_lock(): Run?
    return lock

procedure delete_lock(r in Run)
    if lock == r                        # repair 1: DELETE with If-Match
        lock := none

procedure get_state(): Set[Run]
    return resources

procedure put_state(seen in Set[Run], r in Run): Bool
    if resources != seen                # repair 2: PUT with If-Match
        return false
    resources := seen union {r}
    return true

role Run
    durable started: Bool = false
    volatile holding: Bool = false
    volatile applied: Bool = false

    process apply
        require not started
        started := true
        let created = call create_lock(self) on timeout retry
        if not created
            return
        holding := true
        let current = call get_state() on timeout retry
        let stored = call put_state(current, self) on timeout retry
        applied := stored
        holding := false
        let owner = call get_lock() on timeout retry
        if owner == self
            call delete_lock(self) on timeout retry

# --- properties -----------------------------------------------------------------------------------

invariant OneHolder
    forall a, b in Run: a.holding and b.holding => a == b

invariant AppliedIsKept
    forall r in Run: r.applied => r in resources

reachable AllApplied
    forall r in Run: r.applied

terminal
    forall r in Run: r.apply is idle

# --- proof ----------------------------------------------------------------------------------------

lemma HolderHasTheLock
    forall r in Run: r.apply.create_lock.result => lock == r and r.apply.create_lock.done
    forall r in Run: r.holding => lock == r
    forall r in Run: r.holding => r.apply is get_state or r.apply is put_state

lemma StoredIsKept
    forall r in Run: r.apply.put_state.result => r in resources

# So a late DELETE cannot hit a lock that its own run still needs.
lemma RunEndsAfterItsDelete
    forall r in Run: r.apply is not idle => r.started
    forall m in flying delete_lock: m.r.started
    forall m in flying delete_lock: m.r.apply is idle or m.r.apply is delete_lock

proof OneHolder
    from HolderHasTheLock

instance repaired
    Run = 3
    messages <= 1
    expect states 9145 up to symmetry
