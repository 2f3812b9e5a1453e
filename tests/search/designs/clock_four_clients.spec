# A correct lease with too many clocks for the abstraction.

spec Ticker

sort Client
type Time = 0..
state now: Time = 0
state due: Map[Client, Time] = []
state expires: Time = 0
state leader: Client? = none

action renew(c in Client)
    fair
    require now >= due[c]
    if leader == c or expires <= now
        leader := c
        expires := now + 5
    due[c] := due[c] + 3

action tick
    fair
    require forall c in Client: now < due[c] + 1
    now := now + 1

liveness Stays
    eventually always leader == old(leader)

reachable Led
    leader != none

instance small
    Client = 4
    Time <= 12
