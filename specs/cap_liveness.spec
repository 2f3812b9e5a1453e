# The consistent register is not available: a read at a node that is cut off never ends, if the
# partition does not heal. The available variant answers every read.
#
# This is availability (Gilbert and Lynch, 2002): a working node leaves no client waiting forever.

spec CapLiveness extends cap

fair Node.on Ask
fair Node.on Answer
strongly fair answer_alone              # partitions may come and go

# A new read abandons the one before. A client that always begins again never gets an answer.
liveness EveryReadIsAnswered
    assuming no Node.begin_read
    forall n in Node: n.reading leads to not n.reading

instance available_one
    Node = 2
    Version = 2
    Turn = 2
    home = n0
    consistent = false
    check EveryReadIsAnswered
    expect states 472

# Expected violation: a node is cut off from home, and waits forever.
instance consistent_one
    Node = 2
    Version = 2
    Turn = 2
    home = n0
    consistent = true
    check EveryReadIsAnswered
    expect violated EveryReadIsAnswered after 2 steps
