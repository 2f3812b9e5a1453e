# A job queue with an urgent and a bulk lane. The worker prefers urgent jobs, but takes a bulk job
# after two urgent ones in a row. A job stays in its lane until it is finished.
# BUG: the worker resets its streak whenever it has emptied the urgent lane. A bulk job waits, while
# a new urgent job arrives each time between finishing and taking. The streak never reaches two, and
# the bulk job starves.
spec QueuePriorityLanesBroken

sort Job
enum Lane = urgent, bulk

define MaxStreak = 2

state lanes: Map[Lane, Seq[0..size(Job), Job]] = [l in Lane -> []]

single role Worker
    volatile serving: Lane? = none
    volatile streak: 0..MaxStreak = 0

define waiting(j in Job) = exists l in Lane: j in lanes[l]

action submit(j in Job, l in Lane)
    require not waiting(j)
    lanes[l] := append(lanes[l], j)

action take
    fair
    require Worker.serving == none
    require exists l in Lane: lanes[l] != []
    if lanes[bulk] != [] and (lanes[urgent] == [] or Worker.streak == MaxStreak)
        Worker.serving := bulk
        Worker.streak := 0
    else
        Worker.serving := urgent
        Worker.streak := min(Worker.streak + 1, MaxStreak)

action finish
    fair
    require Worker.serving != none
    let l = the Worker.serving
    lanes[l] := tail(lanes[l])
    Worker.serving := none
    if lanes[urgent] == []              # BUG: no bulk job has had its turn yet
        Worker.streak := 0

invariant InOneLane
    forall j in Job: not (j in lanes[urgent] and j in lanes[bulk])

reachable BulkGetsItsTurn
    Worker.serving == bulk and lanes[urgent] != []

liveness EveryJobFinishes
    assuming no Worker.crash
    forall j in Job: waiting(j) leads to not waiting(j)

instance small
    Job = 3
