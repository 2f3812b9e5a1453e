# A thread that goes on to its `crash` is not in a deadlock.
#
# command: check
# status Deadlock: holds
spec CrashAfterCleanup

procedure ping()
    skip

single role Api
    process run
        call ping() on timeout
            call ping() without faults
            crash

instance one
