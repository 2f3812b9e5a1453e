# A lock file with a plain DELETE and PUT: a repeated request undoes the work of the next run.
#
# A repeated DELETE removes the next run's lock, and a late PUT overwrites its state. This rests on
# the retries of the SDK, and was not reproduced with the program. state_lock.spec uses If-Match.

spec StateLockBug extends state_lock without proof

replace procedure delete_lock(r in Run)
    lock := none

replace procedure put_state(seen in Set[Run], r in Run): Bool
    resources := seen union {r}
    return true

instance bug
    Run = 3
    messages <= 1
    check OneHolder, AppliedIsKept
    expect violated OneHolder after 18 steps
    expect violated AppliedIsKept after 19 steps
