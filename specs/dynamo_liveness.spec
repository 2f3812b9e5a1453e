# A Dynamo-style store converges: every write that a replica has eventually reaches all replicas,
# and so does every write that a spare keeps for a replica.
#
# This is the eventual consistency of DeCandia et al. (2007), section 2.3. Assumptions:
# spares keep trying to hand over their hints, replicas exchange their copies, and these messages
# arrive.

spec DynamoLiveness extends dynamo

fair Spare.hand_off
fair Replica.on Handoff
fair Replica.sync
fair Replica.on Sync

liveness HintsReachReplicas
    forall s in Spare, r in Replica, t in Stamp: t <= s.hints[r] leads to t <= r.copy

proof HintsReachReplicas
    decreases {x in {r} | not exists m in sent Handoff: m.from == s and m.to == r and t <= m.stamp}

liveness ReplicasConverge
    forall r, s in Replica, t in Stamp: t <= r.copy leads to t <= s.copy

proof ReplicasConverge
    decreases {x in {r} | not exists m in sent Sync: m.from == r and t <= m.stamp}

instance two_replicas
    Coordinator = 1
    Replica = 2
    Spare = 1
    Stamp = 2
    Turn = 2
    crashes <= 1
    messages <= 9
    allow deadlock
    check CopiesGrow, HintsReachReplicas, ReplicasConverge
    expect states 12166
