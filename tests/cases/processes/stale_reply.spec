# A reply is stale when it is used: a reader fills the cache after the writer has cleared it.
#
# command: check
# status Fresh: violated
spec StaleReply
state row: 0..1 = 0

procedure get(): 0..1
    return row

procedure put()
    row := 1
sort App

role App
    volatile cache: (0..1)? = none
    durable written: Bool = false
    process read
        require cache == none
        let v = call get()
        cache := v
    process write
        require not written
        call put()
        cache := none
        written := true

invariant Fresh
    forall a in App: a.written => a.cache != 0

instance one
    App = 1
    allow deadlock
    messages <= 0
    crashes <= 0
    timeouts <= 0
    expect violated Fresh
