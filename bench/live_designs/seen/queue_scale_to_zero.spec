# An autoscaler sizes a worker pool from a delayed sample of the queue length, down
# to no workers. It makes progress because a waiting job keeps the first worker
# up, a surplus worker finishes its job before it exits, and evictions end.
spec QueueScaleToZero

sort Job
define MaxWorkers = 2
type Slot = 1..MaxWorkers
enum Phase = off, booting, serving, draining

state queue: Seq[0..size(Job), Job] = []
state unfinished: Set[Job] = {}
state metric: 0..size(Job) = 0
state desired: 0..MaxWorkers = 0
state phase: Map[Slot, Phase] = [w in Slot -> off]
state working: Map[Slot, Job?] = []

action submit(j in Job minus unfinished)
    unfinished := unfinished union {j}
    queue := append(queue, j)

timeout scrape
    fair
    metric := length(queue)

timeout resize
    fair
    desired := min(metric, MaxWorkers)

action reconcile(w in Slot)
    fair
    if w <= desired and phase[w] == off
        phase[w] := booting
    elif w > desired and phase[w] != off
        phase[w] := draining

action boot(w in Slot)
    fair
    require phase[w] == booting
    phase[w] := serving

action take(w in Slot)
    fair
    require phase[w] == serving and working[w] == none and queue != []
    working[w] := head(queue)
    queue := tail(queue)

action finish(w in keys(working))
    fair
    unfinished := unfinished minus {the working[w]}
    working[w] := none

procedure shut_down(w in Slot)
    if working[w] != none
        queue := append(queue, the working[w])
    working[w] := none
    phase[w] := off

action exit(w in Slot)
    fair
    require phase[w] == draining and working[w] == none
    shut_down(w)

action evict(w in Slot)
    require phase[w] != off
    shut_down(w)

invariant NoJobIsLost
    forall j in unfinished: j in queue or (exists w in Slot: working[w] == j)

liveness JobsFinish
    assuming no evict
    forall j in Job: j in unfinished leads to j not in unfinished

instance small
    Job = 3
