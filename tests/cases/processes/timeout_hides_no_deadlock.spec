# The timeout of a call is a fault, so a call that blocks for ever is a deadlock.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 1
spec Blocked

state free: Bool = false

procedure acquire()
    require free

single role Api
    process run
        call acquire() on timeout retry

instance only
