# In a role that syncs, `retry` sends the request again, and does not take it for done.
#
# command: check --keep-going
# status Acknowledged: holds
# status Once: violated
spec RetryWithDisk

state count: 0..2 = 0

procedure add()
    count := min(count + 1, 2)

single role Api
    durable started: Bool = false
    durable acknowledged: Bool = false
    buffered started

    process run
        require not started
        started := true
        sync
        call add() on timeout retry
        acknowledged := true

invariant Acknowledged
    Api.acknowledged => count > 0

invariant Once
    count <= 1

instance one
    messages <= 1
    allow deadlock
