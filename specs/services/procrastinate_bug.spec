# Two sweeps for stalled jobs: the second one requeues a job that a live worker has taken.
#
# Both sweeps see the job of a dead worker. The first one retries it, a worker fetches it, and the
# second one retries it again. No request has to be late. procrastinate.spec compares the worker.

spec ProcrastinateBug extends procrastinate without proof

replace procedure retry_job(j in Job, w in Worker)
    if status[j] == doing
        status[j] := todo

instance bug
    Job = 1
    Worker = 3
    Sweeper = 2
    messages <= 0
    check OneAtATime
    expect violated OneAtATime after 17 steps
