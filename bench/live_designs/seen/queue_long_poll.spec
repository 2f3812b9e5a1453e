# A queue with long polling: the broker parks a poll until it has a job, and keeps the job until it is acknowledged.
# The worker polls again and again. Once losses end, a poll arrives and is answered with the head of the queue,
# whose acknowledgement arrives and removes it. So each job reaches the head and is removed.
spec QueueLongPoll
sort Job
message Poll from Worker to Broker
message Deliver(job: Job) from Broker to Worker
message Ack(job: Job) from Worker to Broker
network lossy, reordering

single role Broker
    durable queue: Seq[0..size(Job), Job] = []
    durable removed: Set[Job] = {}
    durable parked: Bool = false

    action enqueue(j in Job)
        require j not in queue and j not in removed
        queue := append(queue, j)

    on Poll
        fair
        parked := true

    action dispatch
        fair
        require parked and queue != []
        parked := false
        send Deliver(head(queue)) to Worker

    on Ack(m)
        fair
        if queue != [] and head(queue) == m.job
            queue := tail(queue)
            removed := removed union {m.job}

single role Worker
    durable processed: Set[Job] = {}
    durable polling: Bool = false

    action poll
        fair
        require not polling
        polling := true
        send Poll to Broker

    timeout hang_up
        fair
        require polling
        polling := false

    on Deliver(m)
        fair
        processed := processed union {m.job}
        polling := false
        send Ack(m.job) to Broker

invariant RemovedIsProcessed
    Broker.removed subset Worker.processed
reachable Drained
    Broker.removed == Job

liveness JobsAreRemoved
    assuming no lose Poll
    assuming no lose Deliver
    assuming no lose Ack
    forall j in Job: j in Broker.queue leads to j in Broker.removed

instance small
    Job = 2
    messages <= 3
