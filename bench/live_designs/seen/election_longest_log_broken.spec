# Mistake: a replica ignores a repeated Seal as stale. If the first answers of two
# replicas are lost, there is never a majority. Violates SettlesOnOneLeader.
spec ElectionLongestLogBroken extends election_longest_log

role Replica
    replace on Seal(m)
        if m.epoch > epoch
            epoch := m.epoch
            leading := false
            send Sealed(m.epoch, log_end[self]) to Controller

instance small
    Replica = 3
    Epoch = 3
    fragile = r0
    log_end = [r0 -> 3, r1 -> 2, r2 -> 1]
    crashes <= 2
