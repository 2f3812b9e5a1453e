# A capped outbox serves several feeds, each with a filter and a saved cursor.
# Rows behind all cursors are pruned. It makes progress because crashes end, a
# repeated call succeeds in time, and cursors also pass rows meant for others.
spec OutboxFanoutPrune

sort Feed
type Offset = 0..
define Capacity = 2

state rows: Seq[0..Capacity, Set[Feed]] = []  # the audience of each event
state pruned: Offset = 0
state received: Map[Feed, Offset] = []  # the newest event at each subscriber

role Feed
    fault crash
    durable cursor: Offset = 0
    volatile sending: Offset? = none
    volatile acked: Bool = false

    action save
        fair
        require acked
        cursor := the sending
        sending := none
        acked := false

define written = pruned + length(rows)
define unread(f in Feed) = {pruned + i for i in 1..length(rows) where
    f in rows[i] and pruned + i > f.cursor}

action commit(audience in Set[Feed])
    require audience != {} and length(rows) < Capacity
    rows := append(rows, audience)

action scan(f in Feed)
    fair
    require f.sending == none
    if unread(f) == {}
        f.cursor := written
    else
        f.sending := min n in unread(f)

action post(f in Feed)
    strongly fair
    require f.sending != none and not f.acked
    received[f] := the f.sending
    f.acked := true

timeout post_times_out(f in Feed)
    require f.sending != none and not f.acked
    pick arrived in Bool
    if arrived
        received[f] := the f.sending
    f.sending := none

action prune
    fair
    require rows != [] and (forall f in Feed: f.cursor > pruned)
    rows := tail(rows)
    pruned := pruned + 1

invariant CursorsStayInTheTable
    forall f in Feed: pruned <= f.cursor <= written

liveness EventsArrive
    assuming no Feed.crash
    forall f in Feed, n in Offset: n in unread(f) leads to received[f] >= n

liveness WritersResume
    assuming no Feed.crash
    always eventually length(rows) < Capacity

instance small
    Feed = 2
    Offset <= 4
    crashes <= 1
