# The leader tells a client that its entry is committed.
spec ClientReply extends raft

message Reply(index: Index, entry: Entry) from Server

role Server
    action reply(i in Index)
        require mode == leader and zero < i <= commit
        send Reply(i, the log[i])

# A majority stores the entry, and no server commits another one in its place.
invariant ReplyIsCommitted
    forall m in sent Reply: exists q in Majority: forall n in q: n.log[m.index] == m.entry
    forall m in sent Reply, n in Server: m.index <= n.commit => n.log[m.index] == m.entry

reachable ClientIsAnswered
    sent Reply(_, _)

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    expect unreachable RestartedServerVotes
