# A step that sends to nobody changes nothing, also on fair-lossy links. So a constraint does not cut it.
#
# command: check
# status Silent: holds
# status Heard: violated
# command: prove
# status Silent: holds

spec Nobody
sort Node
message Ping from Node to Node
network fair lossy, duplicating, reordering
role Node
    action shout
        fair
        send Ping to each n in Node where false
    on Ping
        skip
step Silent
    not taken Node.shout
liveness Heard
    eventually sent Ping
instance two
    Node = 2
    constraint not taken Node.shout
