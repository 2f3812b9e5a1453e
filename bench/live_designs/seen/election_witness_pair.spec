# Two database servers elect a primary through a witness, which grants each epoch to the first that asks for it.
# Each request is answered. Once timeouts are slow and nobody campaigns against a primary of the current epoch, all
# messages arrive first. A refused server learns the epoch, so its next campaign is granted, and it stays the primary.
spec ElectionWitnessPair

sort Server
type Epoch = 0..

message Ask(epoch: Epoch) from Server to Witness
message Granted(epoch: Epoch) from Witness to Server
message Refused(epoch: Epoch) from Witness to Server
network reordering

role Server
    durable epoch: Epoch = 0
    durable primary: Bool = false

    timeout campaign
        fair
        primary := false
        epoch := epoch + 1
        send Ask(epoch) to Witness

    on Granted(m)
        fair
        if m.epoch == epoch
            primary := true

    on Refused(m)
        fair
        if m.epoch > epoch
            epoch := m.epoch
            primary := false

single role Witness
    durable latest: Epoch = 0

    on Ask(m)
        fair
        if m.epoch > latest
            latest := m.epoch
            send Granted(latest) to m.from
        else
            send Refused(latest) to m.from

define settled = exists s in Server: s.primary and s.epoch == Witness.latest

invariant OnePrimaryPerEpoch
    forall a, b in Server: a.primary and b.primary and a.epoch == b.epoch => a == b

reachable Failover
    exists a, b in Server: a.primary and b.primary and a.epoch < b.epoch

liveness PrimarySettles
    assuming slow timeouts requiring not settled
    eventually always settled

instance small
    Server = 2
    Epoch <= 4
    messages <= 2
