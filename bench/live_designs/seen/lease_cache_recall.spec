# Read leases for caches. A write waits until each lease is returned or has expired, and no lease is granted meanwhile.
# While a write waits, the latest expiry cannot grow. Time passes, so all leases expire even if each recall is lost.
# The write then stays enabled, and happens.
spec LeaseCacheRecall

sort Cache
type Time = 0..
shared now: Time = 0

message Grant(until: Time) from Origin to Cache
message Recall(until: Time) from Origin to Cache
message Returned(until: Time) from Cache to Origin
network lossy, duplicating, reordering

action tick
    fair
    now := now + 1

single role Origin
    durable expiry: Map[Cache, Time] = [c in Cache -> 0]
    durable returned: Map[Cache, Time] = [c in Cache -> 0]
    durable waiting: Bool = false
    durable written: Bool = false

    action grant(c in Cache)
        require not waiting and not written and expiry[c] < now + 2
        expiry[c] := now + 2
        send Grant(now + 2) to c

    action request_write
        require not waiting and not written
        waiting := true
        forall c in Cache where now < expiry[c]: send Recall(expiry[c]) to c

    on Returned(m)
        returned[m.from] := max(returned[m.from], m.until)

    action write
        fair
        require waiting
        require forall c in Cache: expiry[c] <= max(now, returned[c])
        waiting := false
        written := true

role Cache
    durable until: Time = 0
    durable dropped: Time = 0
    define serving = now < until and dropped < until

    on Grant(m)
        until := max(until, m.until)

    on Recall(m)
        dropped := max(dropped, m.until)
        send Returned(m.until) to Origin

invariant NoStaleRead
    Origin.written => forall c in Cache: not c.serving

reachable WrittenAfterReturn
    Origin.written and (exists c in Cache: now < Origin.expiry[c])

liveness WriteHappens
    Origin.waiting leads to Origin.written

instance small
    Cache = 2
    Time <= 4
