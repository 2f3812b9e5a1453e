# A step that only sends an unhandled message is taken.
#
# command: check --keep-going --no-deadlock
# status Logs: holds

spec T

sort Node
message Log from Node
network reordering
role Node
    action log
        fair
        send Log
liveness Logs
    eventually taken Node.log
instance one
    Node = 1
