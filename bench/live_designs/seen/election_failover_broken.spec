# A monitor elects a database primary. It fences the replicas with a new epoch, collects log
# positions from a majority, and promotes the most advanced of those that answered. If that fails,
# it starts again.
# BUG: the monitor keeps the reports of earlier rounds. The most advanced replica reports and dies.
# In each later round its old report wins again, the promotion goes to a dead node, and the monitor
# times out, with ever higher epochs.
spec ElectionFailoverBroken

sort Replica
order Epoch from zero
quorum Majority of Replica
constant fragile: Set[Replica]
assume 2 * size(fragile) < size(Replica)

message Fence(epoch: Epoch) from Monitor to Replica
message Report(epoch: Epoch, position: 0..1) from Replica to Monitor
message Promote(epoch: Epoch) from Monitor to Replica
network reordering
fair handlers

single role Monitor
    durable epoch: Epoch = zero
    durable collecting: Bool = false
    durable reports: Map[Replica, (0..1)?] = []

    timeout failover
        fair
        epoch := epoch.next
        collecting := true              # BUG: `reports` is not cleared
        send Fence(epoch) to each r in Replica

    on Report(m)
        if collecting and m.epoch == epoch
            reports[m.from] := m.position

    action elect
        fair
        require collecting and (exists q in Majority: q subset keys(reports))
        pick winner in keys(reports) where forall r in Replica: reports[r] <= reports[winner]
        collecting := false
        send Promote(epoch) to winner

role Replica
    fault stop where self in fragile
    durable position: 0..1 = if self in fragile then 1 else 0
    durable epoch: Epoch = zero
    durable primary: Bool = false

    on Fence(m)
        if m.epoch > epoch
            epoch := m.epoch
            primary := false
            send Report(epoch, position) to Monitor

    on Promote(m)
        if m.epoch >= epoch
            epoch := m.epoch
            primary := true

define has_primary = exists r in Replica: r.primary and not r.stopped and r.epoch == Monitor.epoch

invariant OnePrimaryPerEpoch
    forall a, b in Replica: a.primary and b.primary and a.epoch == b.epoch => a == b

reachable ElectedDespiteADeath
    has_primary and (exists r in Replica: r.stopped)

liveness PrimaryIsElected
    assuming slow timeouts requiring not has_primary
    eventually always has_primary

instance small
    Replica = 3
    Epoch = 3
    fragile = 1 of Replica
