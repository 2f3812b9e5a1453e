# A service moves between hosts by changing its DNS record. Resolvers cache the
# answer for a TTL, so the old host stays up until the last such lease has ended.
spec DnsCutover

sort Host
sort Resolver
type Time = 0..

constant original: Host
constant Ttl: Int
assume Ttl >= 1

state now: Time = 0
state target: Host = original
state running: Set[Host] = {original}
state removedAt: Map[Host, Time] = []

role Resolver
    durable cached: Host? = none
    durable fetchedAt: Time = 0

define fresh(r in Resolver) = r.cached != none and now < r.fetchedAt + Ttl

action tick
    now := now + 1

action boot(h in Host)
    require h not in running
    running := running union {h}

action repoint(h in running)
    require h != target
    removedAt[target] := now
    target := h

action retire(h in running)
    require h != target and now >= removedAt[h] + Ttl
    running := running minus {h}

action resolve(r in Resolver)
    require not fresh(r)
    r.cached := target
    r.fetchedAt := now

invariant NoDeadAddress
    forall r in Resolver: fresh(r) => the r.cached in running

reachable Moved
    original not in running and (exists r in Resolver: fresh(r))

instance small
    Host = 2
    Resolver = 1
    original = h0
    Ttl = 2
    Time <= 3
    expect states 315
