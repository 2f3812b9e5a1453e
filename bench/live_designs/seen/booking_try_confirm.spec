# A coordinator books a trip with try, confirm and cancel. It asks each service to hold a place. If
# all do, it confirms; after a refusal or a deadline, it cancels. Its log is durable.
# Why it is live without bounds: the coordinator repeats the request of its phase until each service
# has answered, and phases only move forward. Each try is answered, a confirm finds its hold, and a
# cancel always succeeds, even if the try never arrived.
spec BookingTryConfirm

sort Service
enum Phase = trying, confirming, cancelling
enum Place = unseen, held, booked, released

message Request(phase: Phase) from Coordinator to Service
message Reply(phase: Phase, ok: Bool) from Service to Coordinator
network fair lossy, duplicating, reordering

single role Coordinator
    durable phase: Phase = trying
    durable answered: Set[Service] = {}

    procedure enter(p in Phase)
        phase := p
        answered := {}

    timeout ask(s in Service)
        fair
        require s not in answered
        send Request(phase) to s

    timeout deadline
        require phase == trying
        enter(cancelling)

    on Reply(m)
        if m.phase == phase and m.ok
            answered := answered union {m.from}
            if phase == trying and answered == Service
                enter(confirming)
        elif m.phase == phase and phase == trying
            enter(cancelling)

role Service
    durable place: Place = unseen

    on Request(m)
        if m.phase == trying
            if place == unseen
                pick available in Bool
                place := if available then held else released
            send Reply(trying, place != released) to Coordinator
        elif m.phase == confirming
            place := booked
            send Reply(confirming, true) to Coordinator
        else
            place := released           # also blocks a late try
            send Reply(cancelling, true) to Coordinator

define settled = Coordinator.phase != trying and Coordinator.answered == Service

invariant AllOrNothing
    forall a, b in Service: not (a.place == booked and b.place == released)

reachable TripIsBooked
    settled and Coordinator.phase == confirming

liveness TripSettles
    eventually settled

instance small
    Service = 2
