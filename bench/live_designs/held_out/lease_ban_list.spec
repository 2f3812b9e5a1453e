# Chat gateways cache a channel's ban list under a timed read lease, and a ban takes effect only when all
# leases have run out. While a ban waits, the directory neither grants nor extends a lease, so time alone lets
# the ban through, even if a gateway is unreachable.
spec LeaseBanList

sort Gateway
order Version from zero
type Time = 0..

define LeaseTime = 2

shared now: Time = 0

message Fetch from Gateway to Directory
message Lease(version: Version, ends: Time) from Directory to Gateway

network lossy, duplicating, reordering

action tick
    fair
    now := now + 1

single role Directory
    durable version: Version = zero
    durable ban_waiting: Bool = false
    durable granted: Map[Gateway, Time] = []

    on Fetch(m)
        if not ban_waiting
            granted[m.from] := now + LeaseTime
            send Lease(version, now + LeaseTime) to m.from

    action ban
        require not ban_waiting
        ban_waiting := true

    action apply_ban
        fair
        require ban_waiting and (forall g in Gateway: granted[g] <= now)
        version := version.next
        ban_waiting := false

role Gateway
    durable cached: Version = zero
    durable valid_until: Time = 0

    timeout refresh
        require valid_until <= now + 1
        send Fetch to Directory

    on Lease(m)
        if m.ends > valid_until
            cached := m.version
            valid_until := m.ends

invariant NoStaleBanList
    forall g in Gateway: now < g.valid_until => g.cached == Directory.version

reachable ServesNewList
    exists g in Gateway: now < g.valid_until and g.cached > zero

liveness BanTakesEffect
    Directory.ban_waiting leads to not Directory.ban_waiting

instance small
    Gateway = 2
    Version = 2
    Time <= 4
