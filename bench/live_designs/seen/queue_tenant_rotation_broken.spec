# Mistake: a tenant stays at the front of the ring until its lane is empty.
# One tenant submits a job each time that one is taken. The worker serves it forever, and the others starve (livelock).
spec QueueTenantRotationBroken extends queue_tenant_rotation

replace action take
    fair
    require running == none and ring != []
    let t = head(ring)
    running := t
    backlog[t] := backlog[t] - 1
    if backlog[t] == 0
        ring := tail(ring)

instance small
    Tenant = 3
    Count <= 2
