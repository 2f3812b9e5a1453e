# A client retries a call behind a circuit breaker, which allows one probe when half open.
# BUG: a probe that times out keeps its permit. Two calls fail, the breaker opens and cools down,
# and the probe misses its deadline. The breaker becomes half open again, but never allows another
# call, even with a healthy backend.
spec RetryBreakerBroken

order Attempt from zero
enum Breaker = closed, open, half_open

message Call(attempt: Attempt) from Client to Backend
message Reply(attempt: Attempt, ok: Bool) from Backend to Client
network lossy, reordering
fair handlers

single role Client
    durable pending: Bool = false
    durable breaker: Breaker = closed
    durable failures: 0..2 = 0
    durable attempt: Attempt = zero
    durable in_flight: Bool = false
    durable probing: Bool = false
    procedure note_result(ok in Bool)
        in_flight := false
        pending := not ok
        failures := if ok then 0 else min(failures + 1, 2)
        breaker := if failures == 2 then open else closed
    action submit
        require not pending
        pending := true
    action call
        fair
        require pending and not in_flight and breaker != open and not probing
        attempt := attempt.next
        in_flight := true
        probing := breaker == half_open
        send Call(attempt) to Backend
    on Reply(m)
        if in_flight and m.attempt == attempt
            probing := false
            note_result(m.ok)
    timeout deadline
        fair
        require in_flight               # BUG: `probing` is not cleared
        note_result(false)
    timeout cool_down
        fair
        require breaker == open
        breaker := half_open

single role Backend
    durable healthy: Bool = true
    action change_health
        healthy := not healthy
    on Call(m)
        send Reply(m.attempt, healthy) to Client

invariant NoCallWhileOpen
    Client.breaker == open => not Client.in_flight

reachable Probes
    Client.probing

liveness CallSucceeds
    assuming Backend.healthy
    assuming no lose Call
    assuming no lose Reply
    assuming slow timeouts
    Client.pending leads to not Client.pending

instance small
    Attempt = 5
