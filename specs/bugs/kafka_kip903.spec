# A Kafka replica joins the in-sync set with an empty disk, and leads without committed records.
#
# Reported in KIP-903, and repaired in https://github.com/apache/kafka/pull/13408. This is a model
# of the report, not of the code. A replica catches up, crashes, and registers again with an empty
# disk. The leader's request to add it to the set is based on a fetch from before the crash, and the
# controller accepts it. With `fixed`, fetches and requests contain the number of the registration,
# the broker epoch, and the controller refuses a request with an old one.

spec EmptyReplicaJoins extends ../isr_replication

order Life from zero                    # broker epochs
constant fixed: Bool

replace message Fetch(epoch: Epoch, offset: Offset, life: Life) from Replica

# A part of the `AlterIsr` with this epoch and version: the replica that it adds.
message Added(epoch: Epoch, version: Version, replica: Replica, life: Life)

role Replica
    durable registered: Bool = true
    durable life: Life = zero
    volatile lives: Map[Replica, Life] = [r in Replica -> zero]     # from their latest fetches

    require registered

    # The worst case: each crash destroys the disk.
    on restart
        log := []
        watermark := zero
        epoch := zero
        registered := false

    replace action fetch
        require agrees
        send Fetch(epoch, length(log), if fixed then life else zero)

    extend on Fetch(m)
        require lives[m.from] <= m.life
        if lives[m.from] < m.life
            lives[m.from] := m.life
            ends[m.from] := zero
        inherited

    extend action expand(r)
        send Added(epoch, version, r, lives[r])

# The controller registers a replica only when it is not in the set, and sends it the present epoch.
action register(r in Replica)
    require not r.registered and r not in in_sync
    r.registered := true
    r.life := r.life.next
    r.epoch := latest

extend action alter(m)
    require not fixed or forall r in m.isr minus in_sync: sent Added(m.epoch, m.version, r, r.life)

reachable EmptyReplicaCatchesUp
    exists r in in_sync: r.life != zero and length(r.log) != zero

instance bug
    Replica = 2
    Epoch = 3
    Offset = 2
    Version = 3
    Life = 2
    unclean = false
    fixed = false
    crashes <= 1
    allow deadlock
    check CommittedIsKept
    expect violated CommittedIsKept after 22 steps

instance repaired
    Replica = 2
    Epoch = 3
    Offset = 2
    Version = 3
    Life = 2
    unclean = false
    fixed = true
    crashes <= 1
    allow deadlock
    check CommittedIsKept, EmptyReplicaCatchesUp
    expect states 852171

    # The run of the report: the leader's request rests on a fetch from before the crash.
    scenario StaleRequestIsRefused
        elect(r: r0)
        r0 on Lead(epoch: 1, leader: r0, isr: {r0, r1})
        r0 shrink(r: r1)
        r1 on Lead(epoch: 1, leader: r0, isr: {r0, r1})
        r1 ask_end
        r0 on AskEnd(epoch: 1, last: 0, own_end: 0) from r1
        r0 append_record
        r1 on End(epoch: 1, last: 0, own_end: 0, found: 0, offset: 0)
        r1 fetch
        r0 on Fetch(epoch: 1, offset: 0, life: 0) from r1
        r1 on Fetched(epoch: 1, offset: 0, record: Record(1, r0), watermark: 0)
        r1 fetch
        r1 crashes and restarts
        alter(m: AlterIsr(epoch: 1, version: 0, isr: {r0}))
        register(r: r1)
        r0 on Isr(epoch: 1, version: 1, isr: {r0})
        r0 expand(r: r1)
        blocked alter(m: AlterIsr(epoch: 1, version: 1, isr: {r0, r1}))
