# A webhook sender that retries with capped exponential backoff, and a receiver that drops repeats.
# The wait is capped and time passes, so a pending event is posted again and again, and arrives again and again.
# Each arrival is answered, so one answer gets through. After the last crash, nothing delays this.
spec WebhookBackoff

sort Event

message Post(event: Event) from Sender to Endpoint
message Accepted(event: Event) from Endpoint to Sender
network fair lossy, duplicating, reordering

single role Sender
    fault crash
    durable pending: Set[Event] = {}
    durable delivered: Set[Event] = {}
    volatile delay: 1..4 = 1
    volatile wait: 0..4 = 0

    action raise(e in Event)
        require e not in pending and e not in delivered
        pending := pending union {e}

    action tick
        fair
        require wait > 0
        wait := wait - 1

    timeout flush
        fair
        require wait == 0 and pending != {}
        forall e in pending: send Post(e) to Endpoint
        wait := delay
        delay := min(2 * delay, 4)

    on Accepted(m)
        if m.event in pending
            pending := pending minus {m.event}
            delivered := delivered union {m.event}
            delay := 1

single role Endpoint
    durable handled: Set[Event] = {}

    on Post(m)
        handled := handled union {m.event}
        send Accepted(m.event) to Sender

invariant DeliveredIsHandled
    Sender.delivered subset Endpoint.handled

reachable AllDelivered
    Sender.delivered == Event

liveness EventsAreDelivered
    assuming no Sender.crash
    forall e in Event: e in Sender.pending leads to e in Sender.delivered

instance small
    Event = 2
    crashes <= 1
    allow deadlock
