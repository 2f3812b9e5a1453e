# A step can crash at a `sync` on one path, and end in `crash` on another. A kept map can have zeros.
#
# command: check
# status AtSync: reached
# status AtCrash: reached
# status Kept: reached
spec CrashAndSync

sort Key

procedure ping()
    skip

single role Api
    durable stage: 0..4 = 0
    durable logged: Bool = false
    durable weights: Map[Key, 1..2] = [k in Key -> 1]
    volatile gives_up: Bool = any
    buffered logged

    process run
        let kept = if stage == 0 then [k in Key -> 0] else weights
        call ping() on timeout
            if gives_up
                stage := 1
                crash
            stage := 2
            logged := true
            sync
            stage := 3
            return
        if forall k in Key: kept[k] == 0
            stage := 4

reachable AtCrash
    Api.stage == 1

reachable AtSync
    Api.stage == 2

reachable Kept
    Api.stage == 4

instance one
    Key = 1
