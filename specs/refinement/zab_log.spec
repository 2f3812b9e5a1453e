# Zab implements the replicated log. The log has the values of the committed transactions, and a
# server has applied the part of its history that it has delivered since its last crash.

spec ZabLog extends ../zab

refinement Log of replicated_log
    Replica = Server
    log     = [i in Index -> if committed[i] == none then none else committed[i].txn.value]
    applied = [n in Server -> [i in Index ->
        if i <= n.delivered and n.history[i] != none then n.history[i].value else none]]

instance two_servers
    Server = 2
    Value = 2
    Epoch = 3
    Index = 3
    timeouts <= 1
    crashes <= 1
    check Log, LaterEpochDelivers
    expect states 62681 up to symmetry

instance three_servers
    Server = 3
    Value = 2
    Epoch = 3
    Index = 2
    timeouts <= 0
    crashes <= 1
    check Log, LaterEpochDelivers
    expect states 25218 up to symmetry
