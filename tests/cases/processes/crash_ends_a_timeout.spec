# A timeout that ends in `crash` is a timeout for `after` and `taken`.
#
# command: check --keep-going
# status Patient: violated
# status Noticed: holds
spec CrashEndsTimeout

ghost gave_up: Bool = false

procedure ping()
    skip

single role Api
    durable failed: Bool = false

    process run
        call ping() on timeout
            failed := true
            crash

after Api.timeout
    gave_up := true

invariant Patient
    not gave_up

step Noticed
    Api.failed != old(Api.failed) => taken Api.timeout

instance one
