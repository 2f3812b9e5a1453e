# Mistake: each new job resets the alarm to its own due time. A job that is
# cancelled and scheduled again and again keeps the alarm in the future, so an
# overdue job never runs. Violates RunsUnlessCancelled.
spec QueueDelayedJobsBroken extends queue_delayed_jobs

role Scheduler
    replace procedure arm(at in Time)
        alarm := at

instance small
    Job = 2
    Time <= 5
    crashes <= 1
