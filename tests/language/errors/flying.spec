spec Flying

sort Node

message Word(number: 1..2) from Node to Node
message Echo from Node to Node

network synchronous

role Node
    durable heard: Bool = false
    durable flying: Bool = false

    action speak(n in Node)
        require not flying and not moved
#                                  ^^^^^ Q0201: unknown name `moved`
        send Word(1) to n
        send Echo to n

    action peek(n in Node)
        require not n.moved
#                     ^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
        flying := flying Word(1) from n
#                        ^^^^ Q0402: a node cannot read the messages in transit
#   help: store received messages in a field of the role, or move this action out of the role

    on Word(m)
        heard := true

invariant Known
    forall n in Node: flying Echo from n => n.moved
#                            ^^^^ Q0422: `Echo` is never in transit, because no role handles it
#   help: handle it in a role: `on Echo`
    forall n in Node: flying Word(n) => n.moved
#                                 ^ Q0301: expected `Int`, got `Node`

step Moves
    forall m in flying Word: old(m.from.moved)
