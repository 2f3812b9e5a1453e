# A step that sends to nobody changes nothing, also on fair-lossy links.
#
# command: check
# status Silent: holds
# command: prove
# status Silent: holds

spec Nobody
sort Node
message Ping from Node to Node
network fair lossy, duplicating, reordering
role Node
    action shout
        send Ping to each n in Node where false
    on Ping
        skip
step Silent
    not taken Node.shout
instance two
    Node = 2
