# Mistake: the worker's poll has no deadline, because the timer is armed only after a job was processed.
# The first poll is lost. The worker waits for an answer forever, while jobs wait in the queue (stuck).
spec QueueLongPollBroken extends queue_long_poll

role Worker
    replace timeout hang_up
        fair
        require polling and processed != {}
        polling := false

instance small
    Job = 2
    messages <= 3
    allow deadlock
