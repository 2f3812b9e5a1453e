# A job queue with one lane for each tenant, and a ring of lanes that the single worker serves in turn.
# A tenant with a backlog is in the ring, and others join only behind it. Each job ends and each take removes
# the head of the ring, so the tenant reaches the front and is served, however busy the others are.
spec QueueTenantRotation

sort Tenant
type Count = 0..

state backlog: Map[Tenant, Count] = [t in Tenant -> 0]
state ring: Seq[0..size(Tenant), Tenant] = []
state running: Tenant? = none

action submit(t in Tenant)
    backlog[t] := backlog[t] + 1
    if t not in ring
        ring := append(ring, t)

action take
    fair
    require running == none and ring != []
    let t = head(ring)
    running := t
    backlog[t] := backlog[t] - 1
    ring := tail(ring)
    if backlog[t] > 0
        ring := append(ring, t)

action finish
    fair
    require running != none
    running := none

invariant RingMatchesBacklog
    forall t in Tenant: t in ring <=> backlog[t] > 0

reachable AllWait
    forall t in Tenant: backlog[t] > 0

liveness NoTenantStarves
    forall t in Tenant: backlog[t] > 0 leads to running == t

instance small
    Tenant = 3
    Count <= 2
