# Mistake: a failed probe reopens the breaker but does not free the probe slot.
# No further probe is let through, so callers fail fast forever although the backend is healthy.
spec RetryCircuitBreakerBroken

sort Caller
type Count = 0..
enum Breaker = closed, open, half_open
enum Phase = idle, backing_off, calling

define Threshold = 2
define MaxDelay = 2

state healthy: Bool = true
state breaker: Breaker = closed
state failures: 0..Threshold = 0
state probe: Caller? = none

role Caller
    durable phase: Phase = idle
    durable retries: Count = 0
    durable delay: 0..MaxDelay = 0

    action submit
        require phase == idle
        phase := backing_off

    action sleep
        fair
        require delay > 0
        delay := delay - 1

procedure back_off(c in Caller)
    c.phase := backing_off
    c.retries := c.retries + 1
    c.delay := min(c.retries, MaxDelay)

action health_changes
    healthy := not healthy

action attempt(c in Caller)
    fair
    require c.phase == backing_off and c.delay == 0
    if breaker == closed
        c.phase := calling
    elif breaker == half_open and probe == none
        probe := c
        c.phase := calling
    else
        back_off(c)                     # fails fast

action call_returns(c in Caller)
    fair
    require c.phase == calling
    if healthy
        c.phase := idle
        c.retries := 0
        failures := 0
        if probe == c
            breaker := closed
            probe := none
    else
        back_off(c)
        failures := min(failures + 1, Threshold)
        if probe == c
            breaker := open
        elif breaker == closed and failures == Threshold
            breaker := open

timeout cooldown_ends
    fair
    require breaker == open
    breaker := half_open

invariant ClosedMeansCalm
    breaker == closed => failures < Threshold and probe == none

liveness RequestSucceeds
    assuming healthy
    forall c in Caller: c.phase != idle leads to c.phase == idle

reachable Probing
    probe != none

instance small
    Caller = 2
    Count <= 3
