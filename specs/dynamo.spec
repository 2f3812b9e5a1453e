# A Dynamo-style store: each key has N replicas, and is written to W and read from R of them. When a
# replica cannot be reached, another node, a spare, replaces it: the spare stores the write with a
# hint that names the replica, and hands it over later. So writes are always accepted, but a read
# may miss them. Of two writes the later timestamp wins; eventually all replicas have it.
#
# After DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007): sloppy
# quorums and hinted handoff (section 4.6), anti-entropy (4.7), read repair (5), last write wins
# (6.1), writes coordinated by any node, which timestamps allow (6.4). There is one key, and a write
# is identified by its timestamp. An unreachable replica need not be down: it may be slow, or behind
# a partition, and still answer other nodes.
#
# Properties that fail, with sloppy quorums or without, are in dynamo_anomalies.spec.

spec Dynamo

sort   Coordinator
sort   Replica                          # the first N nodes of the key's preference list
sort   Spare                            # the nodes after these
order  Stamp from zero
order  Turn from zero                   # counts the reads of a coordinator
quorum Write of Replica meets Read      # R + W > N
quorum Read of Replica meets Write

constant sloppy: Bool                    # whether spares may replace replicas
constant owner: Map[Stamp, Coordinator]  # no two take the same timestamp

message Put(stamp: Stamp) from Coordinator to Replica
message Get(turn: Turn) from Coordinator to Replica
message Repair(stamp: Stamp) to Replica
message PutFor(place: Replica, stamp: Stamp) from Coordinator to Spare
message GetFor(place: Replica, turn: Turn) from Coordinator to Spare

# In the answers, `place` is the replica for which the node answers.
message Stored(place: Replica, stamp: Stamp)
message Got(place: Replica, turn: Turn, stamp: Stamp) to Coordinator

message Handoff(stamp: Stamp) from Spare to Replica
message Taken(stamp: Stamp) from Replica to Spare
message Sync(stamp: Stamp) from Replica

network lossy, duplicating, reordering

# --- the replicas ---------------------------------------------------------------------------------

role Replica
    durable copy: Stamp = zero

    on Put(m)
        copy := max(copy, m.stamp)
        send Stored(self, m.stamp)

    on Get(m)
        send Got(self, m.turn, copy) to m.from

    on Repair(m)
        copy := max(copy, m.stamp)

    on Handoff(m)
        copy := max(copy, m.stamp)
        send Taken(m.stamp) to m.from

    # Anti-entropy: from time to time, a replica sends its copy to the others. (Real systems compare
    # Merkle trees first, to find the keys that differ.)
    action sync
        require copy != zero
        send Sync(copy)

    on Sync(m)
        copy := max(copy, m.stamp)

# --- the spares -----------------------------------------------------------------------------------

role Spare
    durable hints: Map[Replica, Stamp] = [r in Replica -> zero]     # zero: no hint

    on PutFor(m)
        hints[m.place] := max(hints[m.place], m.stamp)
        send Stored(m.place, m.stamp)

    on GetFor(m)
        send Got(m.place, m.turn, hints[m.place]) to m.from

    action hand_off(r in Replica)
        require hints[r] != zero
        send Handoff(hints[r]) to r

    on Taken(m)
        require hints[m.from] == m.stamp        # no other hint has arrived meanwhile
        hints[m.from] := zero

# --- the coordinators -----------------------------------------------------------------------------

role Coordinator
    durable clock: Stamp = zero             # its latest timestamp
    durable turn: Turn = zero
    volatile writes: Stamp? = none
    volatile reads: Bool = false
    volatile reached: Set[Replica] = {}     # the replicas to which it sent its request
    volatile found: Stamp? = none           # the result of its last read

    # Clocks differ: others may have used greater timestamps before. But its own clock never goes
    # back.
    action write(t in Stamp, rs in Set[Replica])
        require writes == none and not reads
        require clock < t and owner[t] == self
        clock := t
        writes := t
        reached := rs
        found := none
        send Put(t) to each r in rs

    action read(rs in Set[Replica])
        require writes == none and not reads
        turn := turn.next
        reads := true
        reached := rs
        found := none
        send Get(turn) to each r in rs

    action read_at_spare(r in Replica, s in Spare)
        require sloppy and reads and r not in reached
        send GetFor(r, turn) to s

# A spare replaces only one replica per write: otherwise the W copies might be on fewer nodes.
action write_at_spare(c in Coordinator, r in Replica, s in Spare)
    require sloppy and c.writes != none and r not in c.reached
    require forall p in Replica: sent PutFor(p, the c.writes) to s => p == r
    send PutFor(r, the c.writes) from c to s

# W replicas, or spares in their place, have stored the write.
action acknowledge(c in Coordinator, q in Write)
    require c.writes != none and forall r in q: sent Stored(r, the c.writes)
    c.writes := none
    c.reached := {}

define answers(c in Coordinator, q in Read) =
    {t in Stamp | exists r in q: sent Got(r, c.turn, t) to c}

# Return the latest of R answers, and send it to replicas that are behind, without waiting for them.
action return(c in Coordinator, q in Read)
    require c.reads and forall r in q: sent Got(r, c.turn, _) to c
    let t = max s in answers(c, q)
    c.reads := false
    c.reached := {}
    c.found := t
    send Repair(t) to each r in Replica
        where exists s in Stamp: sent Got(r, c.turn, s) to c and s < t

# --- properties -----------------------------------------------------------------------------------

ghost acknowledged: Stamp = zero        # the greatest acknowledged timestamp
ghost floor: Map[Coordinator, Stamp] = [c in Coordinator -> zero]   # its value when the read began
ghost written: Set[Stamp] = {zero}

after Coordinator.write(c, t, rs)
    written := written union {t}

after acknowledge(c, q)
    acknowledged := max(acknowledged, the old(c.writes))

after Coordinator.read(c, rs)
    floor[c] := acknowledged

# An acknowledged write is only ever replaced by later ones: in each read quorum there is a replica
# that has it, or a spare that keeps it for that replica.
define kept_for(r in Replica, t in Stamp) =
    t <= r.copy or exists s in Spare: t <= s.hints[r]

invariant AcknowledgedIsKept
    forall q in Read: exists r in q: kept_for(r, acknowledged)

step CopiesGrow
    forall r in Replica: old(r.copy) <= r.copy

# A spare keeps each hint until the replica has the write, or a later one.
step HintsAreHandedOver
    forall s in Spare, r in Replica: old(s.hints[r]) <= s.hints[r] or old(s.hints[r]) <= r.copy

invariant CopiesAreAtDifferentNodes
    forall l, m in sent PutFor: l.stamp == m.stamp and l.to == m.to => l.place == m.place

step TimestampsAreNew
    forall c in Coordinator: old(c.writes) == none and c.writes != none =>
        (the c.writes) not in old(written)

invariant ReadWasWritten
    forall c in Coordinator: c.found != none => (the c.found) in written

# The last copy that each replica received from each other.
ghost heard: Map[Replica, Map[Replica, Stamp]] = [r in Replica -> [s in Replica -> zero]]

after Replica.on Sync(r, m)
    heard[r][m.from] := m.stamp

# Eventual consistency: when all hints have been handed over, and each replica has received the
# copies of all others, all copies are equal, and no acknowledged write is later.
define settled =
    (forall s in Spare, r in Replica: s.hints[r] == zero) and
    forall r, s in Replica: r == s or heard[r][s] == s.copy

invariant Convergence
    settled => forall r, s in Replica: r.copy == s.copy
    settled => forall r in Replica: acknowledged <= r.copy

# With strict quorums, a read returns the last write acknowledged before it began, or a later one.
invariant StrictReadsAreFresh
    forall c in Coordinator: not sloppy and c.found != none => floor[c] <= the c.found

reachable WriteIsRead
    exists c in Coordinator: c.found != none and c.found != zero

reachable SpareHasHint
    exists s in Spare, r in Replica: s.hints[r] != zero and r.copy < s.hints[r]

reachable HintIsHandedOver
    exists s in Spare, r in Replica: sent Taken(r.copy) from r to s and s.hints[r] == zero

reachable AllReplicasHaveWrite
    (exists s in Spare, r in Replica: sent Taken(r.copy) from r to s and s.hints[r] == zero) and
        forall r in Replica: r.copy != zero and sent Sync(r.copy) from r

reachable ReadRepairs
    exists m in sent Repair: m.to.copy == m.stamp and not sent Put(m.stamp) to m.to

# --- proof ----------------------------------------------------------------------------------------

lemma StoredIsKept
    forall m in sent Stored: kept_for(m.place, m.stamp)

lemma TakenIsKept
    forall m in sent Taken: m.stamp <= m.from.copy

lemma StrictHasNoHints
    not sloppy => not sent PutFor and not sent GetFor
    forall s in Spare, r in Replica: not sloppy => s.hints[r] == zero

lemma HeardIsKept
    forall r, s in Replica: heard[r][s] <= r.copy

lemma EverythingWasWritten
    zero in written
    forall c in Coordinator: c.writes != none => (the c.writes) in written
    forall m in sent Put: m.stamp in written
    forall m in sent Repair: m.stamp in written
    forall m in sent PutFor: m.stamp in written
    forall m in sent Got: m.stamp in written
    forall m in sent Handoff: m.stamp in written
    forall m in sent Sync: m.stamp in written
    forall r in Replica: r.copy in written
    forall s in Spare, r in Replica: s.hints[r] in written

lemma WrittenByItsOwner
    forall t in written: t <= owner[t].clock

lemma AnswerIsOfATurn
    forall m in sent Get: m.turn <= m.from.turn
    forall m in sent GetFor: m.turn <= m.from.turn
    forall m in sent Got: m.turn <= m.to.turn

lemma FloorIsAnswered
    forall c in Coordinator, q in Read: not sloppy and c.reads => exists r in q:
        floor[c] <= r.copy and forall t in Stamp: sent Got(r, c.turn, t) to c => floor[c] <= t

proof Convergence
    from AcknowledgedIsKept, HeardIsKept

# --- instances ------------------------------------------------------------------------------------

# Both with strict quorums and with sloppy ones.
instance two_replicas
    Coordinator = 1
    Replica = 2
    Spare = 1
    Stamp = 2
    Turn = 2
    crashes <= 1
    messages <= 11
    allow deadlock
    expect states 81610

instance three_replicas
    Coordinator = 1
    Replica = 3
    Spare = 1
    Stamp = 2
    Turn = 2
    sloppy = true
    crashes <= 0
    messages <= 11
    allow deadlock
    expect states 2464798

instance strict_quorums
    Coordinator = 2
    Replica = 3
    Spare = 1
    Stamp = 3
    Turn = 2
    sloppy = false
    crashes <= 0
    messages <= 7
    allow deadlock
    expect states 1519816
    expect unreachable SpareHasHint
    expect unreachable HintIsHandedOver
    expect unreachable AllReplicasHaveWrite
