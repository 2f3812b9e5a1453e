# A controller seals the replicas in an epoch and appoints the longest log of a
# majority. It starts over if it restarts or its choice dies. It makes progress
# because requests are repeated and answered again, a majority survives, only
# real deaths are reported, and controller crashes end.
spec ElectionLongestLog

sort Replica
order Epoch from zero
quorum Majority of Replica
constant fragile: Replica
constant log_end: Map[Replica, 1..3]

message Seal(epoch: Epoch) from Controller to Replica
message Sealed(epoch: Epoch, position: 1..3) from Replica to Controller
message Appoint(epoch: Epoch) from Controller to Replica
network fair lossy, duplicating, reordering

single role Controller
    fault crash
    durable epoch: Epoch = zero
    volatile reports: Map[Replica, (1..3)?] = []
    volatile chosen: Replica? = none

    on restart
        epoch := epoch.next

    timeout resend
        fair
        send Seal(epoch) to each r in Replica where reports[r] == none
        if chosen != none
            send Appoint(epoch) to the chosen

    on Sealed(m)
        if m.epoch == epoch
            reports[m.from] := m.position

    action decide
        fair
        require chosen == none and (exists q in Majority: q subset keys(reports))
        pick best in keys(reports) where forall r in Replica: reports[r] <= reports[best]
        chosen := best

role Replica
    fault stop where self == fragile
    durable epoch: Epoch? = none
    durable leading: Bool = false

    on Seal(m)
        if m.epoch > epoch
            epoch := m.epoch
            leading := false
        if m.epoch == epoch
            send Sealed(m.epoch, log_end[self]) to Controller

    on Appoint(m)
        if m.epoch == epoch
            leading := true

action report_death(r in Replica)
    fair
    require r.stopped and Controller.chosen == r
    Controller.epoch := Controller.epoch.next
    Controller.reports := []
    Controller.chosen := none

invariant OneLeaderPerEpoch
    forall a, b in Replica: a.leading and b.leading and a.epoch == b.epoch => a == b

liveness SettlesOnOneLeader
    assuming no Controller.crash
    eventually always size({r in Replica | r.leading and not r.stopped}) == 1

instance small
    Replica = 3
    Epoch = 3
    fragile = r0
    log_end = [r0 -> 3, r1 -> 2, r2 -> 1]
    crashes <= 2
