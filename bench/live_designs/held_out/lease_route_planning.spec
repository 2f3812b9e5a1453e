# One planner at a time computes a depot's van routes, under a lease with a fencing token in the database.
# A running planner renews in time, while the lease of a crashed or paused one runs out and is taken over.
# So once crashes and long pauses end, some planner keeps the lease until it has published the routes.
spec LeaseRoutePlanning

sort Planner
order Token from zero

define Ttl = 2

state requested: Bool = false
state owner: Planner? = none
state fence: Token = zero
state left: 0..2 = 0                    # time until the lease runs out
state routes_by: Token = zero

role Planner
    volatile token: Token? = none
    volatile solved: Bool = false
    volatile paused: Bool = false

define holds(p in Planner) = owner == p and p.token == fence

action request_routes
    require not requested
    requested := true

action acquire(p in Planner)
    fair
    require requested and left == 0 and p.token == none and not p.paused
    fence := fence.next
    owner := p
    left := Ttl
    p.token := fence

action renew(p in Planner)
    fair
    require holds(p) and left > 0 and not p.paused
    left := Ttl

action tick                             # a running holder renews before the last tick
    fair
    require left > 0
    require left > 1 or (forall p in Planner: holds(p) => p.paused)
    left := left - 1

action solve(p in Planner)
    fair
    require p.token != none and not p.solved and not p.paused
    p.solved := true

action publish(p in Planner)
    fair
    require p.solved and not p.paused
    if holds(p)
        routes_by := fence
        requested := false
        owner := none
        left := 0
    p.token := none
    p.solved := false

action pause(p in Planner)
    require not p.paused
    p.paused := true

action resume(p in Planner)
    fair
    require p.paused
    p.paused := false

invariant TokensAreUnique
    forall p, q in Planner: p.token != none and p.token == q.token => p == q
    forall p in Planner: p.token == fence => owner == p and routes_by < fence

reachable TakenOver
    exists p, q in Planner: holds(p) and q.token != none and q.token < fence

liveness RoutesArePublished
    assuming no Planner.crash
    assuming no pause
    requested leads to not requested

instance small
    Planner = 2
    Token = 4
