# Mistake: the origin still renews a running lease while a write waits.
# A busy cache renews after each tick, so its lease never expires, and the write waits at ever later times (livelock).
spec LeaseCacheRecallBroken extends lease_cache_recall

role Origin
    replace action grant(c in Cache)
        require not written and expiry[c] < now + 2
        require not waiting or now < expiry[c]
        expiry[c] := now + 2
        send Grant(now + 2) to c

instance small
    Cache = 2
    Time <= 4
