# A job queue in PostgreSQL: jobs that share a lock run one at a time, even if workers die.
#
# After procrastinate-org/procrastinate at de0a2c0, and its recipe for retrying stalled jobs. All
# jobs have the same lock, and a unique index lets only one of them be `doing`, so a fetch is one
# step. Only a dead worker counts as stalled. The repairs are not Procrastinate's.
#
# The bug, in procrastinate_bug.spec: a sweep requeues a job that a live worker has taken since.

spec Procrastinate

sort Job
sort Worker
sort Sweeper
enum Status = todo, doing, succeeded

state status: Map[Job, Status] = [j in Job -> todo]
state owner: Map[Job, Worker?] = []     # the column worker_id

procedure fetch_job(w in Worker): Job?
    if (exists j in Job: status[j] == doing) or (forall j in Job: status[j] != todo)
        return none
    pick j in Job where status[j] == todo
    status[j] := doing
    owner[j] := w
    return j

procedure finish_job(j in Job, w in Worker)
    if status[j] == doing and owner[j] == w     # repair 1: WHERE worker_id = :w
        status[j] := succeeded

procedure stalled_worker(j in Job): Worker?
    let w = owner[j]
    return if status[j] == doing and w != none and w.stopped then w else none

procedure retry_job(j in Job, w in Worker)
    if status[j] == doing and owner[j] == w     # repair 2: the same condition
        status[j] := todo

role Worker
    fault stop

    process work
        let job = call fetch_job(self)
        if job != none
            running: wait
            call finish_job(job, self)

role Sweeper
    process sweep
        pick job in Job
        let dead = call stalled_worker(job)
        if dead != none
            call retry_job(job, dead)

# --- properties -----------------------------------------------------------------------------------

invariant OneAtATime
    forall a, b in Worker: a.work is running and b.work is running => a == b

reachable AllSucceeded
    forall j in Job: status[j] == succeeded

instance repaired
    Job = 2
    Worker = 3
    Sweeper = 1
    messages <= 1
    expect states 20912 up to symmetry
