# Mistake: the relay waits for the id right after its cursor, as if the sequence had no gaps.
# After one rollback that id never appears, and no later event is published.
spec OutboxTrackingEventsBroken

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
    require first.prev == cursor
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
