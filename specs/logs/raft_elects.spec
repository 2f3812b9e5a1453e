# Raft implements the elections that etcd's log shows.

spec RaftElects extends ../raft

refinement Elections of raft_elections
    term   = [n in Server -> n.term]
    leader = [t in Term -> if elected[t] == none then none else elected[t].leader]

instance two_servers
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    messages <= 5
    check Elections
    expect states 812
