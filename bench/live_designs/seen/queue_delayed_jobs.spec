# A delay queue keeps due times in a table and one alarm in memory. Users schedule
# and cancel jobs. It makes progress because time passes, a new job only moves the
# alarm earlier, a restart rescans the table, and crashes end.
spec QueueDelayedJobs

sort Job
type Time = 0..
shared now: Time = 0

action tick
    fair
    now := now + 1

single role Scheduler
    fault crash
    durable due: Map[Job, Time?] = []
    volatile alarm: Time? = none
    volatile batch: Set[Job] = {}

    procedure arm(at in Time)
        if alarm == none or at < the alarm
            alarm := at

    action schedule(j in Job, delay in 1..2)
        require due[j] == none
        due[j] := now + delay
        arm(now + delay)

    action cancel(j in keys(due))
        require j not in batch
        due[j] := none

    timeout wake
        fair
        require alarm != none and the alarm <= now
        batch := {j in keys(due) | the due[j] <= now}
        let later = {the due[j] for j in keys(due) minus batch}
        alarm := none
        if later != {}
            alarm := min t in later

    action run(j in batch)
        fair
        batch := batch minus {j}
        due[j] := none

    on restart
        alarm := now

invariant NeverEarly
    forall j in Scheduler.batch: Scheduler.due[j] != none and the Scheduler.due[j] <= now

liveness RunsUnlessCancelled
    assuming no Scheduler.crash
    forall j in Job: Scheduler.due[j] != none leads to Scheduler.due[j] == none

instance small
    Job = 2
    Time <= 5
    crashes <= 1
