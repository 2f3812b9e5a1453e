# Steps that only change the network must be proved. Variant: repeated lie.
# A Byzantine node sends a message again that was already received.
#
# command: check
# assurance: violated
# status SwitchesOrSends: violated
# steps SwitchesOrSends: 3
# command: prove --solver-limit 0.5
# assurance: not proved
# status SwitchesOrSends: not holds
# failed: SwitchesOrSends by Node.lie Ping

spec Unsound
sort Node
message Ping from Node to Node

network reordering
constant liars: Set[Node]
role Node
    fault byzantine where self in liars
    durable on: Bool = false
    on Ping(m)
        on := not on
step SwitchesOrSends
    (exists n in Node: n.on != old(n.on)) or {m.from for m in sent Ping} != old({m.from for m in sent Ping})

instance small
    Node = 2
    messages <= 1
    allow deadlock
