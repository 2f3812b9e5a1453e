# Controllers share a lease record that they update by compare-and-set. They do not compare clocks:
# a standby takes over if it has seen the same revision for a whole lease duration.
# BUG: each poll of a held record restarts the timer, even if the revision is the same. The holder
# dies, and the standbys poll after every tick. Their timers never run out, so nobody takes over.
spec LeaseObservedRecordBroken

sort Controller
order Revision from zero

define Duration = 2

state holder: Controller? = none
state revision: Revision = zero

role Controller
    fault stop
    durable seen: Revision = zero
    durable patience: 0..Duration = 0   # until it may take over
    durable valid_for: 0..Duration = 0  # until it must stop acting

define held_by_live = exists c in Controller: holder == c and not c.stopped

procedure write_record(c in Controller)
    revision := revision.next
    holder := c
    c.seen := revision
    c.valid_for := Duration

action poll(c in Controller)
    fair
    require not c.stopped and holder != c
    if holder != none                   # BUG: should test for a new revision
        c.seen := revision
        c.patience := Duration

action take_over(c in Controller)
    fair
    require not c.stopped and holder != c
    require c.patience == 0 and c.seen == revision
    write_record(c)

timeout renew(c in Controller)
    fair
    require not c.stopped and holder == c and c.valid_for < Duration
    write_record(c)

action tick
    fair
    forall c in Controller: c.patience := max(c.patience - 1, 0)
    forall c in Controller: c.valid_for := max(c.valid_for - 1, 0)

invariant OneActsAtATime
    forall a, b in Controller: a.valid_for > 0 and b.valid_for > 0 => a == b

reachable TakenOver
    held_by_live and (exists c in Controller: c.stopped and c.seen > zero and c.patience == 0)

liveness DeadHolderIsReplaced
    assuming exists c in Controller: not c.stopped
    not held_by_live leads to held_by_live

instance small
    Controller = 3
    Revision = 4
