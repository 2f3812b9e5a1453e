# An outbox table with several mailers. A mailer claims a row, mails it and marks it; a sweeper frees old claims.
# After the last crash, and once the sweeper waits longer than a mailer needs, a claimed row is finished by its
# mailer or, if that forgot it, freed and claimed again. There are finitely many rows, so each one is finished.
spec OutboxClaimSweeper

sort Row
sort Mailer
enum Status = absent, pending, claimed, finished

state status: Map[Row, Status] = [r in Row -> absent]
state owner: Map[Row, Mailer?] = []
state mailed: Set[Row] = {}

role Mailer
    fault crash
    volatile row: Row? = none
    volatile posted: Bool = false

action insert(r in Row)
    require status[r] == absent
    status[r] := pending

action claim(w in Mailer)
    fair
    require w.row == none
    pick r in Row where status[r] == pending
    status[r] := claimed
    owner[r] := w
    w.row := r

action mail(w in Mailer)
    fair
    require w.row != none and not w.posted
    mailed := mailed union {the w.row}
    w.posted := true

action mark(w in Mailer)
    fair
    require w.row != none and w.posted
    let r = the w.row
    if owner[r] == w
        status[r] := finished
        owner[r] := none
    w.row := none
    w.posted := false

timeout sweep(r in Row)
    fair
    require status[r] == claimed
    status[r] := pending
    owner[r] := none

invariant FinishedIsMailed
    forall r in Row: status[r] == finished => r in mailed

reachable AllFinished
    forall r in Row: status[r] == finished

liveness RowsAreFinished
    assuming no Mailer.crash
    assuming slow timeouts
    forall r in Row: status[r] == pending leads to status[r] == finished

instance small
    Row = 2
    Mailer = 2
    crashes <= 1
    allow deadlock
