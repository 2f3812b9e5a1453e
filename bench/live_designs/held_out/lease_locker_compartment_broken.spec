# Mistake: a repeated request restarts the time of the hold.
# An app that keeps retrying because it gets no answer blocks the compartment forever.
spec LeaseLockerCompartmentBroken

sort Courier
order Request from zero
type Time = 0..

define HoldTime = 2

shared now: Time = 0

message Reserve(request: Request) from Courier to Locker
message Held(request: Request, deadline: Time) from Locker to Courier

network lossy, duplicating, reordering

role Courier
    durable request: Request = zero
    durable asking: Bool = false
    durable held_until: Time = 0

    action plan_stop
        require not asking and held_until <= now
        request := request.next
        asking := true

    timeout ask
        require asking
        send Reserve(request) to Locker

    on Held(m)
        if asking and m.request == request
            asking := false
            held_until := m.deadline

single role Locker
    durable holder: Courier? = none
    durable deadline: Time = 0
    durable full: Bool = false
    durable granted: Map[Courier, Request] = [c in Courier -> zero]

    on Reserve(m)
        if m.request == granted[m.from]
            if holder == m.from
                deadline := now + HoldTime
            send Held(m.request, if holder == m.from then deadline else 0) to m.from
        elif m.request > granted[m.from] and holder == none and not full
            holder := m.from
            granted[m.from] := m.request
            deadline := now + HoldTime
            send Held(m.request, deadline) to m.from

    action sweep
        fair
        require holder != none and deadline <= now
        holder := none

    action recipient_collects
        require full
        full := false

action tick
    fair
    now := now + 1

action deposit(c in Courier)
    require Locker.holder == c and now < c.held_until
    Locker.full := true
    Locker.holder := none
    c.held_until := 0

invariant HeldMeansEmpty
    Locker.holder != none => not Locker.full

invariant PromiseIsKept
    forall c in Courier: now < c.held_until => Locker.holder == c

reachable Deposited
    Locker.full

liveness HoldsEnd
    forall c in Courier: Locker.holder == c leads to Locker.holder != c

instance small
    Courier = 2
    Request = 2
    Time <= 5
