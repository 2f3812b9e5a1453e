# Raft implements the replicated log. The log has the commands of the committed entries, and a
# server has applied its own entries up to its commit index.

spec RaftLog extends ../raft

refinement Log of replicated_log
    Replica = Server
    log     = [i in Index -> if committed[i] == none then none else committed[i].entry.value]
    applied = [n in Server -> [i in Index ->
        if i <= n.commit and n.log[i] != none then n.log[i].value else none]]

instance two_servers
    Server = 2
    Value = 2
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 1
    messages <= 8
    check Log, EntryOfALaterTermIsCommitted
    expect states 33310 up to symmetry

instance three_servers
    Server = 3
    Value = 2
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 9
    check Log, SuffixIsTruncated
    expect states 71537 up to symmetry
