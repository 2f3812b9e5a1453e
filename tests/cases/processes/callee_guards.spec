# A procedure of a node runs only if the node has not stopped, is reached, and passes the guards of its role.
#
# command: check
# status OnlyWhenAble: holds
# status Late: reached
spec CalleeGuards

sort Db

role Db
    fault stop
    fault partition
    durable open: Bool = false
    durable count: 0..2 = 0
    require open except unlock

    action unlock
        open := true

    procedure add()
        count := min(count + 1, 2)

single role Api
    process run
        pick d in Db
        call d.add()

step OnlyWhenAble
    forall d in Db: d.count != old(d.count) => old(d.open and not d.stopped and Api.reaches(d))

reachable Late
    exists d in Db: flying add to d and not Api.reaches(d)

instance two
    Db = 2
    messages <= 1
    allow deadlock
