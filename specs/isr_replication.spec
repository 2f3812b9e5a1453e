# Replication with a set of in-sync replicas, as in Kafka: a leader keeps the log, and followers
# fetch it. A record is committed when all in-sync replicas have it. A controller removes replicas
# that lag from the set and adds them again when they have caught up; any member of the set may
# become the next leader. So f + 1 replicas tolerate f failures, where majorities need 2f + 1. Only
# the controller needs a majority.
#
# After Wang et al., "Building a Replicated Logging System with Apache Kafka" (PVLDB 8(12), 2015,
# section 4), and Kafka's improvement proposals: KIP-101 (followers truncate their logs by leader
# epochs, not by their high watermarks), KIP-279 (corrects this for fast leader changes), KIP-320
# (fetches of other epochs are refused) and KIP-497 (leaders change the set through the controller).
# The idea is that of Lin et al., "PacificA: Replication in Log-Based Distributed Storage Systems"
# (Microsoft Research MSR-TR-2008-25).
#
# Logs and epochs are on disk, as in Kafka's KRaft, where each broker stores the metadata that it
# receives from the controller.

spec IsrReplication

sort  Replica
order Epoch from zero
order Offset from zero                  # records have the offsets after zero
order Version from zero                 # numbers the in-sync sets of an epoch

constant unclean: Bool                  # whether replicas that are not in sync may lead

# The epoch and the offset identify a record.
record Record(epoch: Epoch, leader: Replica)

message Lead(epoch: Epoch, leader: Replica, isr: Set[Replica])          # from the controller
message Isr(epoch: Epoch, version: Version, isr: Set[Replica])          # from the controller
message AlterIsr(epoch: Epoch, version: Version, isr: Set[Replica])     # to the controller

# These two requests go to the leader of their epoch, so they do not name a receiver.
message AskEnd(epoch: Epoch, last: Epoch, own_end: Offset) from Replica
message Fetch(epoch: Epoch, offset: Offset) from Replica                # it has the log up to here
message End(epoch: Epoch, last: Epoch, own_end: Offset, found: Epoch, offset: Offset) to Replica
message Fetched(epoch: Epoch, offset: Offset, record: Record?, watermark: Offset)

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Replica
    durable log: Seq[Offset, Record] = []
    durable watermark: Offset = zero        # the log is committed up to here, as far as it knows
    durable epoch: Epoch = zero

    # State of a leader.
    volatile leads: Bool = false
    volatile start: Offset = zero           # the end of its log when it became leader
    volatile ends: Map[Replica, Offset] = [r in Replica -> zero]    # how much each replica has
    volatile isr: Set[Replica] = {}
    volatile version: Version = zero
    volatile asked: Set[Replica] = {}       # the set that it requested, until the answer

    # State of a follower: whether its log is a prefix of the leader's.
    volatile agrees: Bool = false

    define last_epoch = if length(log) == zero then zero else log[length(log)].epoch

    # The end of the part of the log that was written in epochs up to this one.
    define end_of(e in Epoch) =
        max i in Offset where i <= length(log) and (i == zero or log[i].epoch <= e)

    on Lead(m)
        require epoch < m.epoch
        epoch := m.epoch
        leads := m.leader == self
        start := if leads then length(log) else zero
        ends := [r in Replica -> zero]
        isr := if leads then m.isr else {}
        version := zero
        asked := {}
        agrees := false

    action append_record
        require leads
        log := append(log, Record(epoch, self))

    # After a leader change, a follower does not know which of its records the new leader lacks. It
    # asks for the end of its own last epoch, ...
    action ask_end
        require epoch != zero and not leads and not agrees
        send AskEnd(epoch, last_epoch, length(log))

    # ... and the leader replies with its latest epoch up to that one (KIP-279), and where it ends.
    on AskEnd(m)
        require leads and m.epoch == epoch
        let i = end_of(m.last)
        let found = if i == zero then zero else log[i].epoch
        send End(epoch, m.last, m.own_end, found, i) to m.from

    # If the follower has no records of that epoch, it truncates its log and asks again. The answer
    # must match its present log: an answer to a request from before a crash may be outdated, even
    # in the same epoch. (Kafka uses connections and numbered requests for this.)
    on End(m)
        require m.epoch == epoch and not leads
        require m.last == last_epoch and m.own_end == length(log)
        let mine = end_of(m.found)
        let kept = min(mine, m.offset)
        agrees := kept == zero or log[kept].epoch == m.found
        log := log[..kept]
        watermark := min(watermark, kept)

    action fetch
        require agrees
        send Fetch(epoch, length(log))

    on Fetch(m)
        require leads and m.epoch == epoch
        ends[m.from] := max(ends[m.from], m.offset)
        if m.offset < length(log)
            send Fetched(epoch, m.offset, log[m.offset.next], watermark)
        else
            send Fetched(epoch, m.offset, none, watermark)

    on Fetched(m)
        require m.epoch == epoch and agrees and m.offset == length(log)
        if m.record != none
            log := append(log, the m.record)
        watermark := max(watermark, min(m.watermark, length(log)))

    # The set may change before the leader hears of it: until then both count (KIP-497).
    action advance(i in Offset)
        require leads and watermark < i <= length(log)
        require forall r in isr union asked: r == self or i <= ends[r]
        watermark := i

    action shrink(r in Replica)
        require leads and asked == {} and r in isr and r != self
        asked := isr minus {r}
        send AlterIsr(epoch, version, asked)

    # A replica is in sync when it has all committed records. A new leader has them but does not
    # know which they are, so the replica must have all that the leader had when its epoch began.
    action expand(r in Replica)
        require leads and asked == {} and r not in isr
        require watermark <= ends[r] and start <= ends[r]
        asked := isr union {r}
        send AlterIsr(epoch, version, asked)

    on Isr(m)
        require leads and m.epoch == epoch and version < m.version
        isr := m.isr
        version := m.version
        asked := {}

# The controller: a service that is itself replicated by consensus, so it is a single state here.
state latest: Epoch = zero
state in_sync: Set[Replica] = {r in Replica | true}
state changes: Version = zero

# The old leader may be alive. Only in-sync replicas are elected, unless `unclean` is set.
action elect(r in Replica)
    require unclean or r in in_sync
    latest := latest.next
    in_sync := if r in in_sync then in_sync else {r}
    changes := zero
    send Lead(latest, r, in_sync)

# Accept a change only if the leader knew the present set when it sent the request.
action alter(m in sent AlterIsr)
    require m.epoch == latest and m.version == changes
    in_sync := m.isr
    changes := changes.next
    send Isr(latest, changes, in_sync)

# --- properties -----------------------------------------------------------------------------------

# A record committed anywhere, at any time, is in the log of each later leader, ...
invariant CommittedIsKept
    forall l, r in Replica: l.leads and r.epoch <= l.epoch =>
        r.watermark <= length(l.log)
            and forall i in Offset: zero < i <= r.watermark => l.log[i] == r.log[i]

# ... and of every replica that may become leader.
invariant InSyncHasCommitted
    forall s in in_sync, r in Replica:
        r.watermark <= length(s.log)
            and forall i in Offset: zero < i <= r.watermark => s.log[i] == r.log[i]

# Records that consumers may have read are never removed.
step CommittedStays
    forall r in Replica: old(r.watermark) <= r.watermark
    forall r in Replica, i in Offset: zero < i <= old(r.watermark) => r.log[i] == old(r.log[i])

# A follower that fetches from a leader has a prefix of the leader's log.
invariant FollowersAgree
    forall l, r in Replica: l.leads and r.agrees and l.epoch == r.epoch =>
        length(r.log) <= length(l.log)
            and forall i in Offset: zero < i <= length(r.log) => r.log[i] == l.log[i]

invariant OneLeaderPerEpoch
    forall l, r in Replica: l.leads and r.leads and l.epoch == r.epoch => l == r

invariant WatermarkIsInTheLog
    forall r in Replica: r.watermark <= length(r.log)

# Records that are not committed can differ between replicas; a later leader replaces them.
reachable LogsDiverge
    exists r, s in Replica, i in Offset: zero < i <= length(r.log) and i <= length(s.log)
        and r.log[i] != s.log[i]

reachable FollowerTruncatesItsLog
    exists r in Replica, m in sent AskEnd: m.from == r and r.agrees and r.last_epoch < m.last

reachable CommittedWithoutAllReplicas
    exists l, r in Replica: l.leads and l.isr == in_sync and l.watermark != zero
        and length(r.log) == zero

reachable ReplicaRejoins
    exists l in Replica: l.leads and l.version != zero and l.isr == {r in Replica | true}

reachable RecordOutlivesItsLeader
    exists l in Replica: l.leads and l.watermark != zero and l.log[l.watermark].epoch != l.epoch

# --- instances ------------------------------------------------------------------------------------

instance two
    Replica = 2
    Epoch = 3
    Offset = 3
    Version = 3
    unclean = false
    crashes <= 1
    messages <= 8
    allow deadlock
    expect states 69032

instance three
    Replica = 3
    Epoch = 3
    Offset = 3
    Version = 2
    unclean = false
    crashes <= 1
    messages <= 6
    allow deadlock
    expect states 599672

# The leader stays the same, and a follower crashes twice.
instance two_crashes
    Replica = 2
    Epoch = 2
    Offset = 3
    Version = 2
    unclean = false
    crashes <= 2
    messages <= 13
    allow deadlock
    check CommittedIsKept, InSyncHasCommitted, CommittedStays, FollowersAgree, WatermarkIsInTheLog,
        CommittedWithoutAllReplicas
    expect states 118951

# Expected violation: no in-sync replica is available, and instead of waiting for one, the
# controller elects another replica, which lacks records that were reported as committed.
instance unclean_election
    Replica = 2
    Epoch = 3
    Offset = 2
    Version = 2
    unclean = true
    crashes <= 0
    messages <= 8
    allow deadlock
    check CommittedIsKept
    expect violated CommittedIsKept after 9 steps
