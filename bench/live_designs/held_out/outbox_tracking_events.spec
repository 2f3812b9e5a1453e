# Scan stations write tracking events to an outbox table, with ids from a sequence that rollbacks leave gaps in.
# A relay publishes the lowest row above its cursor as soon as no open transaction has a lower id.
# Every transaction ends and later ones get higher ids, so the relay reaches each row once it stays up.
spec OutboxTrackingEvents

sort Station
order Id from zero

state sequence: Id = zero
state open: Map[Station, Id?] = []      # the id that an open transaction has drawn
state outbox: Set[Id] = {}
state cursor: Id = zero
state published: Set[Id] = {}

single role Relay
    volatile row: Id? = none
    volatile acked: Bool = false

action begin_scan(s in Station)
    require open[s] == none
    sequence := sequence.next
    open[s] := sequence

action end_scan(s in Station)
    fair
    require open[s] != none
    pick commits in Bool
    if commits
        outbox := outbox union {the open[s]}
    open[s] := none

action fetch
    fair
    require Relay.row == none
    require exists i in outbox: i > cursor
    let first = min i in outbox where i > cursor
    require forall s in Station: open[s] == none or open[s] > first
    Relay.row := first

action publish
    fair
    require Relay.row != none and not Relay.acked
    published := published union {the Relay.row}
    Relay.acked := true

action save_cursor
    fair
    require Relay.acked
    cursor := the Relay.row
    Relay.row := none
    Relay.acked := false

invariant NoRowIsSkipped
    forall i in outbox: i <= cursor => i in published

invariant OnlyCommittedEvents
    published subset outbox

reachable TwoPublished
    size(published) >= 2

liveness EventsArePublished
    assuming no Relay.crash
    forall i in Id: i in outbox leads to i in published

instance small
    Station = 2
    Id = 5
