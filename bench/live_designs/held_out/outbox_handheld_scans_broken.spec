# Mistake: after a timeout the handheld resends only the scan that it uploaded last, not the oldest open one.
# If an earlier scan was lost, the backend refuses the later one forever.
spec OutboxHandheldScansBroken

type Number = 0..

define Window = 2

message Scan(number: Number) from Handheld to Backend
message Stored(upto: Number) from Backend to Handheld

network fair lossy, reordering

single role Handheld
    durable recorded: Number = 0
    durable purged: Number = 0          # scans up to here have left the outbox
    volatile uploaded: Number = purged
    durable online: Bool = true

    action scan_parcel
        recorded := recorded + 1

    action signal_changes
        online := not online

    action upload
        strongly fair                   # it runs as soon as there is a signal
        require online and uploaded < recorded and uploaded < purged + Window
        uploaded := uploaded + 1
        send Scan(uploaded) to Backend

    timeout no_answer
        fair
        require uploaded > purged
        send Scan(uploaded) to Backend

    on Stored(m)
        if m.upto > purged
            purged := m.upto
            uploaded := max(uploaded, purged)

single role Backend
    durable stored: Number = 0

    on Scan(m)
        if m.number == stored + 1
            stored := m.number
        send Stored(stored) to Handheld

invariant PurgedScansAreStored
    Handheld.purged <= Backend.stored
    Backend.stored <= Handheld.recorded

reachable OutboxDrained
    Handheld.recorded >= 3 and Handheld.purged == Handheld.recorded

liveness ScansLeaveTheOutbox
    assuming no Handheld.crash
    assuming always eventually Handheld.online
    forall n in Number: Handheld.recorded >= n leads to Handheld.purged >= n

instance small
    Number <= 4
    messages <= 3
