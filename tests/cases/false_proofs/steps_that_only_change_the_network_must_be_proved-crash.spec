# Steps that only change the network must be proved. Variant: crash.
# A crash breaks the channels of a node without volatile fields.
#
# command: check
# assurance: violated
# status Switches: violated
# steps Switches: 1
# command: prove --solver-limit 0.5
# assurance: not proved
# status Switches: not holds
# failed: Switches by Node.crash

spec Unsound
sort Node
message Ping from Node to Node

network fifo, breaking
role Node
    fault crash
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
