# An argument is evaluated when the request leaves, so an old value can overwrite a new one.
#
# command: check
# status NeverGoesBack: violated
spec OldArgument
sort Node
state saved: 0..2 = 0

procedure save(v in 0..2)
    saved := v

role Node
    durable count: 0..2 = 0
    action bump
        require count < 2
        count := count + 1
    process flush
        require count > 0
        call save(count)
    process close
        require count > 0
        call save(count)

step NeverGoesBack
    old(saved) <= saved

instance one
    Node = 1
    allow deadlock
    messages <= 0
    crashes <= 0
    timeouts <= 0
    expect violated NeverGoesBack
