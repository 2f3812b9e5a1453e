# Mistake: once all replicas have been tried, the client stays with the last.
# If that one is dead, it is retried forever. Violates ReadReturns.
spec RetryNextReplicaBroken extends retry_next_replica

role Client
    replace timeout deadline
        fair
        require target != none
        if tried == Replica
            let last = the target
            call(last)
        else
            pick r in Replica minus tried
            call(r)

instance small
    Replica = 2
    Id = 6
    survivor = r0
    messages <= 3
