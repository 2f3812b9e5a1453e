# `timeouts <= 0` applies even if each timeout ends in `crash`.
#
# command: check
# status Patient: holds
spec TimeoutsThatCrash

procedure ping()
    skip

single role Api
    durable failed: Bool = false

    process run
        call ping() on timeout
            failed := true
            crash

invariant Patient
    not Api.failed

instance one
    timeouts <= 0
