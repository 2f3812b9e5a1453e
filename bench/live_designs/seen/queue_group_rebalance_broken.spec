# Mistake: a consumer that hears of a newer generation leaves the group and joins as a new member.
# Each join makes the other consumer stale, so they rebalance with ever higher generations and never commit (livelock).
spec QueueGroupRebalanceBroken extends queue_group_rebalance

replace action heartbeat(c in Consumer)
    fair
    require c.member != none and c.member != generation
    c.member := none
    c.reached := none

instance small
    Consumer = 2
    Generation = 5
    records = 2
    crashes <= 1
    allow deadlock
