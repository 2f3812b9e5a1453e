# No note offers fairness for a step that is assumed to stop.
#
# command: check
# status Sees: violated
# message Sees: no fair step is enabled in the last state

spec Advice

state connected: Bool = true
state event: Bool = true
state seen: Bool = false

action disconnect
    connected := false
    event := false

action reconnect
    fair
    connected := true

action receive
    fair
    require connected and event
    seen := true

liveness Sees
    assuming no disconnect
    eventually seen

reachable Seen
    seen

instance only
