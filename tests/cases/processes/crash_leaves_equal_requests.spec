# One crash can leave the equal requests of two threads, in a search and in a proof.
#
# command: check
# status AtMostOne: violated
# steps AtMostOne: 3
# command: prove
# status AtMostOne: not holds
spec CrashLeavesEqualRequests

sort Thread
state written: Bool = false

procedure write()
    written := true

single role Api
    fault stop

    process run(t in Thread)
        call write() on timeout stop

invariant AtMostOne
    copies(flying write) <= 1

lemma NoneBefore
    not Api.stopped => not flying write

instance two
    Thread = 2
    allow deadlock
    messages <= 2
