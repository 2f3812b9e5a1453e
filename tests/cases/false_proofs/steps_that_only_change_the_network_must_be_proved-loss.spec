# Steps that only change the network must be proved. Variant: loss.
# The loss of a message changes only the network.
#
# command: check
# assurance: violated
# status Switches: violated
# steps Switches: 2
# command: prove --solver-limit 0.5
# assurance: not proved
# status Switches: not holds
# failed: Switches by lose Ping

spec Unsound
sort Node
message Ping from Node to Node

network lossy, reordering
role Node
    durable on: Bool = false
    action go
        on := not on
        send Ping to self
    on Ping(m)
        on := not on
step Switches
    exists n in Node: n.on != old(n.on)

instance small
    Node = 2
    messages <= 1
    allow deadlock
