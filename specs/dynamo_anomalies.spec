# Anomalies of a Dynamo-style store: it does not behave like a single register. One instance shows
# each anomaly.

spec DynamoAnomalies extends dynamo without proof

# --- properties that do not hold ------------------------------------------------------------------

# A read returns the last write that was acknowledged before it began, or a later one. With strict
# quorums this holds; dynamo.spec proves it.
invariant ReadsAreFresh
    forall c in Coordinator: c.found != none => floor[c] <= the c.found

# A read returns nothing older than an earlier read did. Strict quorums are not enough for this: a
# reader would have to wait until W replicas have what it returns, as in abd_register.spec.
ghost returned: Stamp = zero
ghost seen: Map[Coordinator, Stamp] = [c in Coordinator -> zero]

after return(c, q)
    returned := max(returned, the c.found)

after Coordinator.read(c, rs)
    seen[c] := returned

invariant ReadsAreInOrder
    forall c in Coordinator: c.found != none => seen[c] <= the c.found

# An acknowledged write has a greater timestamp than all writes acknowledged before it began.
# Otherwise no read will ever return it. To ensure this, a writer must first ask for the timestamps
# of others, as in abd_register.spec, or clocks must be equal.
ghost before: Map[Coordinator, Stamp] = [c in Coordinator -> zero]
ghost never_read: Set[Stamp] = {}

after Coordinator.write(c, t, rs)
    before[c] := acknowledged

after acknowledge(c, q)
    never_read := if before[c] < the old(c.writes) then never_read
        else never_read union {the old(c.writes)}

invariant EveryWriteCanBeRead
    never_read == {}

# --- instances ------------------------------------------------------------------------------------

# A single coordinator uses a single clock.
instance alone
    Coordinator = 1
    Replica = 2
    Spare = 1
    Stamp = 3
    Turn = 2
    crashes <= 1
    messages <= 9
    allow deadlock
    check EveryWriteCanBeRead, WriteIsRead, SpareHasHint, HintIsHandedOver, ReadRepairs
    expect states 58641

# With strict quorums, a single coordinator sees no anomaly.
instance alone_and_strict
    Coordinator = 1
    Replica = 3
    Spare = 1
    Stamp = 2
    Turn = 3
    sloppy = false
    crashes <= 0
    messages <= 12
    allow deadlock
    check ReadsAreFresh, ReadsAreInOrder, EveryWriteCanBeRead, WriteIsRead, ReadRepairs
    expect states 21166

# Expected violation: two replicas have a write. A reader reaches the third, and a spare that
# replaces one of the two and does not have the write. R + W > N, but the two quorums share no node.
instance stale_read
    Coordinator = 2
    Replica = 3
    Spare = 1
    Stamp = 2
    Turn = 2
    sloppy = true
    crashes <= 0
    messages <= 8
    allow deadlock
    check ReadsAreFresh
    expect violated ReadsAreFresh after 9 steps

# Expected violation: writes go to all replicas, and reads to one. While a write is in progress, a
# read returns it from one replica, and the next read reaches a replica without it.
instance new_then_old
    Coordinator = 2
    Replica = 2
    Spare = 1
    Stamp = 2
    Turn = 3
    Write = 2 of Replica
    Read = 1 of Replica
    sloppy = false
    crashes <= 0
    messages <= 7
    allow deadlock
    check ReadsAreInOrder
    expect violated ReadsAreInOrder after 8 steps

# Expected violation: the clock of the second writer is behind, so no read returns its write.
instance clocks_apart
    Coordinator = 2
    Replica = 3
    Spare = 1
    Stamp = 3
    Turn = 1
    sloppy = false
    crashes <= 0
    messages <= 8
    allow deadlock
    check EveryWriteCanBeRead
    expect violated EveryWriteCanBeRead after 8 steps
