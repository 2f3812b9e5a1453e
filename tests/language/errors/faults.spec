spec Faults

sort Node
sort Client

constant faulty: Set[Node]

message Say(value: 0..1) from Node
message Rumour
#       ^^^^^^ Q0419: `Rumour` needs a sender, because a `Node` can be Byzantine
#   help: declare a sender: `message Rumour(…) from Node`
#   note: Byzantine nodes are declared here | fault byzantine where self in faulty

network lossy, duplicating, reordering

role Node
    durable knows: Bool = false
    fault sleep
#         ^^^^^ Q0419: unknown fault `sleep`
#   help: use one of `crash`, `stop`, `byzantine`, `partition`, `link`
    fault byzantine where self in faulty
    fault stop
    fault stop where not knows
#         ^^^^ Q0202: `fault stop` is declared twice
#   help: write one line with both conditions
#   note: the first one is here | fault stop
    fault crash

    action tell
        send Say(1)

    on Say(m)
        knows := true
        stopped := false
#       ^^^^^^^ Q0408: `stopped` cannot be assigned to
#   help: the fault `stop` sets it, in a step that is always enabled
#   note: it is declared here | fault stop

    on Rumour
        knows := true

role Client
    durable stopped: Bool = false
#           ^^^^^^^ Q0202: `stopped` is declared twice
#   help: rename one of them
#   note: the first declaration is here | fault stop where Node == self
    durable asked: Bool = false
    fault stop where Node == self
#                    ^^^^ Q0209: `Node` is a type, not a value
#   help: name one of its values, with `pick x in Node` in a step or `exists x in Node: …`
    fault byzantine
#         ^^^^^^^^^ Q0419: `fault byzantine` needs a condition that selects the nodes
#   help: write `fault byzantine where self in faulty`, and declare `constant faulty: Set[Client]`

action wake(n in Node)
    n.stopped := false
#   ^^^^^^^^^ Q0408: `stopped` cannot be assigned to
#   help: the fault `stop` sets it, in a step that is always enabled
#   note: it is declared here | fault stop
