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

# --- proof ----------------------------------------------------------------------------------------

define owns(w in Worker, j in Job) = status[j] == doing and owner[j] == w

lemma OneJobIsDoing
    forall j, k in Job: status[j] == doing and status[k] == doing => j == k

lemma WorkerOwnsItsJob
    forall w in Worker:
        w.work.fetch_job.result != none =>
            w.work.fetch_job.done and owns(w, the w.work.fetch_job.result)
    forall w in Worker: w.work is running <=> w.work.job != none
    forall w in Worker: w.work.job != none => owns(w, the w.work.job)
    forall w in Worker:
        w.work.finish_job.j != none =>
            w.work is finish_job and not w.work.finish_job.done and owns(w, the w.work.finish_job.j)

lemma OnlyDeadWorkersAreStalled
    forall w in Worker: w.stopped => w.work is idle
    forall s in Sweeper:
        s.sweep.stalled_worker.result != none => s.sweep.stalled_worker.result.stopped
    forall s in Sweeper: s.sweep.retry_job.w != none => s.sweep.retry_job.w.stopped
    forall m in flying retry_job: m.w.stopped

# A live worker whose request is late gets no other job until that request has finished the first.
lemma LateFinishBlocksTheQueue
    forall m in flying finish_job: status[m.j] == todo => m.w.stopped
    forall m in flying finish_job: m.w.stopped or owner[m.j] == m.w
    forall m in flying finish_job:
        status[m.j] == succeeded or
            (m.w.work is idle or m.w.work is fetch_job) and m.w.work.fetch_job.result == none

proof OneAtATime
    from OneJobIsDoing, WorkerOwnsItsJob

instance repaired
    Job = 2
    Worker = 3
    Sweeper = 1
    messages <= 1
    expect states 20912 up to symmetry
