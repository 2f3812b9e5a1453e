# Each server applies its committed entries, one after the other.
spec StateMachine extends raft

role Server
    volatile applied: Index = zero      # lastApplied

    action apply
        require applied < commit
        applied := applied.next

invariant AppliedEntriesAgree
    forall m, n in Server, i in Index: i <= m.applied and i <= n.applied => m.log[i] == n.log[i]

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    expect unreachable RestartedServerVotes
