# Transactions take outbox ids from a sequence, and commit in any order or roll back. A poller
# publishes the rows in id order behind a cursor, and waits at a gap while its transaction is open.
# Why it is live without bounds: finitely many ids precede a committed row. Each of their
# transactions commits, rolls back or is aborted after its writer crashes. The poller publishes or
# skips each, once it stops crashing (assumed). Writers may crash and write forever.
spec OutboxSequenceGap

sort Writer
order Id from zero
enum Status = open, committed, aborted

state last_id: Id = zero
state rows: Map[Id, Status?] = []
state cursor: Id = zero
state published: Set[Id] = {}

role Writer
    volatile txn: Id? = none

single role Poller
    volatile unsaved: Bool = false

action insert(w in Writer)
    require w.txn == none
    last_id := last_id.next
    rows[last_id] := open
    w.txn := last_id

action end_txn(w in Writer)
    fair
    require w.txn != none
    pick outcome in {committed, aborted}
    rows[the w.txn] := outcome
    w.txn := none

action abort_orphan(i in Id)            # the database sees the closed connection
    fair
    require rows[i] == open and (forall w in Writer: w.txn != i)
    rows[i] := aborted

action publish
    fair
    require not Poller.unsaved and cursor < last_id
    require rows[cursor.next] == committed
    published := published union {cursor.next}
    Poller.unsaved := true

action save_cursor
    fair
    require Poller.unsaved
    cursor := cursor.next
    Poller.unsaved := false

action skip_gap
    fair
    require cursor < last_id
    require rows[cursor.next] == aborted
    cursor := cursor.next

invariant NothingIsPassedOver
    forall i in Id: i <= cursor and rows[i] == committed => i in published

reachable PublishedPastAGap
    exists i, j in Id: i < j and rows[i] == aborted and j in published

liveness CommittedIsPublished
    assuming no Poller.crash
    forall i in Id: rows[i] == committed leads to i in published

instance small
    Writer = 2
    Id = 5
