# A job queue accepts an id again while a worker has it, and the worker then deletes the new job.
#
# As released, arq does not look at the queue, and the key of a job can expire while the job runs.
# docs/case-studies/arq.md reproduces this on a real server. arq.spec has the repair.

spec ArqBug extends arq without proof

role Producer
    replace process enqueue
        require not started
        started := true
        let has_job = call watch(self)
        if not has_job
            let added = call add(self)
            accepted := added

instance bug
    Producer = 2
    Worker = 1
    messages <= 0
    check AcceptedJobIsKept
    expect violated AcceptedJobIsKept after 16 steps
