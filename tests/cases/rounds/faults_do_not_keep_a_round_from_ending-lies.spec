# Faults do not keep a round from ending. Variant: lies.
#
# command: check
# status Goal: holds

spec Lies
sort Node
constant liar: Node
message Poke from Node to Node
message Memo from Node to Node
network synchronous
role Node
    fault byzantine where self == liar
    action tick
        skip
    on Poke(m)
        send Memo to self
    on Memo(m)
        skip
liveness Goal
    forall n in Node where n != liar: always eventually taken Node.tick(n)
instance two
    Node = 2
    liar = n0
    messages <= 3
