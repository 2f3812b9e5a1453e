# The state that a node can read and change.
spec Roles

sort Node
sort Client

message Ping(term: 0..3) from Node to Node
message Note(term: 0..3)
message Ask from Client to Node

network lossy, duplicating, reordering

state leader: Node? = none

define anyone_ahead(n in Node) = exists m in Node: m.term > n.term
define noted(k in 0..3) = sent Note(k)
define noted_twice = noted(1) and noted(2)

role Node
    durable term: 0..3 = 0
    volatile peers: Set[Node] = {}

    define high = term == 3
    define highest = forall n in Node: n.term <= term
    define higher(n in Node) = n.high

    procedure raise(k in 0..3)
        require k > term
        term := k

    action looks(n in Node)
        require self.high and high
        require n.term > term
#               ^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role

    action asks(n in Node)
        require n.high
#               ^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role

    action asks_by_name(n in Node)
        require higher(n)
#               ^^^^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
#   note: the state is read here | define higher(n in Node) = n.high

    action asks_definition
        require highest
#               ^^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
#   note: the state is read here | define highest = forall n in Node: n.term <= term

    action asks_outside
        require anyone_ahead(self)
#               ^^^^^^^^^^^^^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
#   note: the state is read here | define anyone_ahead(n in Node) = exists m in Node: m.term > n.term

    action asks_network
        require not noted_twice
#                   ^^^^^^^^^^^ Q0402: a node cannot know that a message was not sent
#   help: more messages must not disable a step: record in a field what the node has sent or received
#   note: the state is read here | define noted(k in 0..3) = sent Note(k)

    action changes(n in Node)
        n.term := 1
#       ^^^^^^ Q0401: a node cannot change another node's state
#   help: send a message that `Node` handles, or move this action out of the role
        self.term := 2
        leader.term := 3
#       ^^^^^^ Q0418: a node cannot use state outside of its role
#   help: if the nodes share it, move this action out of the role as `action changes(node in Node, n in Node)`, and write `node` for `self`; if each has its own, make it a field; if they only read it, write `shared` for `state`
#       ^^^^^^^^^^^ Q0401: a node cannot change another node's state
#   help: send a message that `Node` handles, or move this action out of the role

    action calls(n in Node)
        set_term(n, 1)
#       ^^^^^^^^^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
#   note: the state is read here | n.term := k

    action calls_own(n in Node)
        raise(3)

    action sends(n in Node, c in Client)
        send Ping(1) from n to n
#                         ^ Q0410: a node cannot send messages for another node
#   help: delete `from …`
        send Ping(1) from self to n
        send Ping(1)
#       ^^^^^^^^^^^^ Q0410: `Ping` needs a receiver
#   help: add `to …`, or `to each p in Node`
#   note: `Ping` is declared here | message Ping(term: 0..3) from Node to Node
        send Ping(1) to c
#                       ^ Q0301: expected `Node`, got `Client`
        send Ping(1) to each c2 in Client
#                            ^^ Q0301: expected `Node`, got `Client`
#   note: `Ping` is declared here | message Ping(term: 0..3) from Node to Node
        send Ping(1) to each p, q in peers
#                               ^ Q0307: `to each` binds only one name, the receiver
#   help: bind one name; to combine several, write `{e for x, y in D}`
        send Ping(1, 2) to n
#       ^^^^^^^^^^^^^^^^^^^^ Q0303: `Ping` takes 1 argument (`term`), got 2
#   note: `Ping` is declared here | message Ping(term: 0..3) from Node to Node
        send Ping(true) to n
#                 ^^^^ Q0301: expected `Int`, got `Bool`
        send Note(1) to n
#                       ^ Q0410: `Note` has no receiver
#   help: declare one: `message Note to R`, where `R` is a sort
#   note: `Note` is declared here | message Note(term: 0..3)
        send Note(1) from self
#                         ^^^^ Q0410: `Note` has no sender
#   help: declare one: `message Note from R`, where `R` is a sort
#   note: `Note` is declared here | message Note(term: 0..3)
        send Note(1) to each p in peers
#                            ^^^^^^^^^^ Q0410: `Note` has no receiver
#   help: declare one: `message Note to R`, where `R` is a sort
#   note: `Note` is declared here | message Note(term: 0..3)
        send Ask from c to n
#       ^^^^^^^^^^^^^^^^^^^^ Q0410: `Node` cannot send `Ask`: the sender must be a `Client`
#   help: send it in `role Client`
#   note: `Ask` is declared here | message Ask from Client to Node
        send Ask to n
#       ^^^^^^^^^^^^^ Q0410: `Node` cannot send `Ask`: the sender must be a `Client`
#   help: send it in `role Client`
#   note: `Ask` is declared here | message Ask from Client to Node

    action sends_for(n in Node)
        tell(n)
#       ^^^^^^^ Q0401: a node cannot read another node's state or act for it
#   help: send the information in a message, or move this action out of the role
#   note: the state is read here | send Ping(1) from n to n

    on Ask
        send Ask to self
#       ^^^^^^^^^^^^^^^^ Q0410: `Node` cannot send `Ask`: the sender must be a `Client`
#   help: send it in `role Client`
#   note: `Ask` is declared here | message Ask from Client to Node

    on Note(term)
#           ^^^^ Q0203: `term` is already declared
#   help: choose another name
#   note: it is declared here | durable term: 0..3 = 0
        skip

role Client
    on Ping(m)
#      ^^^^ Q0414: `Ping` is sent to `Node`, not to `Client`
#   help: move the handler to `role Node`, or declare the message `to Client`
#   note: the message is declared here | message Ping(term: 0..3) from Node to Node
        skip

    on Ask(m)
#      ^^^ Q0414: `Ask` is sent to `Node`, not to `Client`
#   help: move the handler to `role Node`, or declare the message `to Client`
#   note: the message is declared here | message Ask from Client to Node
        term := 3
#       ^^^^ Q0201: unknown name `term`
#   help: it is a member of the role `Node`: write `n.term`, with a parameter or quantifier `n in Node`

procedure set_term(n in Node, k in 0..3)
    n.term := k

procedure tell(n in Node)
    send Ping(1) from n to n

action outside(n in Node, c in Client)
    send Ping(1) to n
#   ^^^^^^^^^^^^^^^^^ Q0410: `Ping` needs a sender
#   help: add `from …`: this step is not in a role
#   note: `Ping` is declared here | message Ping(term: 0..3) from Node to Node
    send Ping(1) from c to n
#                     ^ Q0301: expected `Node`, got `Client`
    send Ask from c to n
    n.peers := {c}
#               ^ Q0301: expected `Node`, got `Client`
    n.high := true
#     ^^^^ Q0408: `high` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | define high = term == 3
    n.raise := true
#     ^^^^^ Q0408: `raise` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | procedure raise(k in 0..3)
    c.term := 3
#     ^^^^ Q0206: the role `Client` has no field `term`
#   note: the role is here | role Client
    leader.peers := {}

invariant Sent
    forall n in Node: sent Ping(_) from n to n and sent Ping(_, _) and sent Ping(n) from n
#                                                  ^^^^^^^^^^^^^^^ Q0303: `Ping` takes 1 argument (`term`), got 2
#   note: `Ping` is declared here | message Ping(term: 0..3) from Node to Node
#                                                                                ^ Q0301: expected `Int`, got `Node`
    sent Note(1) from _ or sent Note(_) to 3 or sent Ping from 1 to 2
#                     ^ Q0410: `Note` has no sender
#   help: declare one: `message Note from R`, where `R` is a sort
#   note: `Note` is declared here | message Note(term: 0..3)
#                                          ^ Q0410: `Note` has no receiver
#   help: declare one: `message Note to R`, where `R` is a sort
#   note: `Note` is declared here | message Note(term: 0..3)
#                                                              ^ Q0301: expected `Node`, got `Int`
#                                                                   ^ Q0301: expected `Node`, got `Int`
    forall m in sent Note: m.from == m.to
#                            ^^^^ Q0206: the message `Note` has no field `from`
#   help: declare its sender: `message … from …`
#                                      ^^ Q0206: the message `Note` has no field `to`
#   help: declare its receiver: `message … to …`
    forall m in sent: true
#               ^^^^ Q0201: unknown type or set `sent`
#   help: did you mean `Client`?
