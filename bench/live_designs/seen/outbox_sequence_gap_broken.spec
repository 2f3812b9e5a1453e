# Transactions take outbox ids from a sequence, and commit in any order or roll back. A poller
# publishes the rows in id order behind a cursor, and waits at a gap while its transaction is open.
# BUG: the poller skips a gap only if it sees the very next row committed, so it cannot cross two
# gaps in a row. Ids 1 and 2 roll back and id 3 commits. The cursor stays at zero forever, and row 3
# is never published.
spec OutboxSequenceGapBroken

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
    require rows[cursor.next] == aborted and cursor.next < last_id
    require rows[cursor.next.next] == committed  # BUG: a gap can be wider than one id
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
