# A delay that doubles can repeat a loop forever.
#
# command: check
# status Connects: violated
# says Connects: a higher Count

spec DoublingBackoff

type Count = 0..
state delay: Count = 1
state connected: Bool = false

action call
    fair
    require not connected
    pick answered in Bool
    if answered
        connected := true
    else
        delay := delay * 2

liveness Connects
    eventually connected

reachable AfterBackoff
    connected and delay > 1

instance small
    Count <= 8
    allow deadlock
