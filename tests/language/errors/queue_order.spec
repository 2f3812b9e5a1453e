spec QueueOrder

sort Node

message Word from Node to Node
message Ask from Node to Db
message Own from Node to Node
message Loose from Node to Node

network fifo
network fifo for Own
network reordering for Loose

single role Db
    on Ask
        skip

role Node
    on Word(m)
        require 1 in positions(m)
#                    ^^^^^^^^^^^^ Q0402: a node cannot read the messages in transit
#   help: store received messages in a field of the role, or move this action out of the role
    on Own
        skip
    on Loose
        skip

invariant Arguments
    ahead(flying Word)
#   ^^^^^^^^^^^^^^^^^^ Q0422: `ahead` compares two messages in transit
#   help: write `ahead(flying M to n, flying N)`, or `ahead(a, b)` for messages `a` and `b`
    ahead(flying Word, flying Word, flying Word)
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `ahead` compares two messages in transit
#   help: write `ahead(flying M to n, flying N)`, or `ahead(a, b)` for messages `a` and `b`
    ahead(sent Word, flying Word)
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `ahead` compares two messages in transit
#   help: write `ahead(flying M to n, flying N)`, or `ahead(a, b)` for messages `a` and `b`
    positions(flying Word, flying Word) == {}
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `positions` finds messages in transit
#   help: write `positions(flying M(x, _) to n)`, or `positions(m)` for a message `m`
    positions(1) == {}
#   ^^^^^^^^^^^^ Q0422: `positions` finds messages in transit
#   help: write `positions(flying M(x, _) to n)`, or `positions(m)` for a message `m`

invariant Queues
    ahead(flying Word, flying Loose)
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `ahead` needs queues, but the network can reorder `Loose`
#   help: declare `network fifo`, or use `flying` and `copies`
    positions(flying Loose) == {}
#   ^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `positions` needs queues, but the network can reorder `Loose`
#   help: declare `network fifo`, or use `flying` and `copies`
    ahead(flying Word, flying Ask)
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `Word` and `Ask` are never in the same queue
#   help: compare messages with the same `from`, `to` and `network`
    ahead(flying Word, flying Own)
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0422: `Word` and `Own` are never in the same queue
#   help: compare messages with the same `from`, `to` and `network`
