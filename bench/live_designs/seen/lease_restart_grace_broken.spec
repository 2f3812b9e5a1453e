# Mistake: a request during the grace period is taken for a sign of an old holder,
# and restarts the period. Waiting clients prolong it forever. Violates AllMigrate.
spec LeaseRestartGraceBroken extends lease_restart_grace

role Server
    replace on Acquire(m)
        if now < grace_until
            grace_until := now + Ttl
        elif now >= leased_until
            leased_until := now + Ttl
            send Grant(leased_until) to m.from

instance small
    Client = 2
    Time <= 5
    messages <= 2
    crashes <= 1
