# Servers remember the leader, to redirect clients. A leader may resign.
spec RaftLeaderHint extends raft

role Server
    volatile known_leader: Server? = none

    extend procedure observe(t)
        if t > term
            known_leader := none
        inherited

    extend timeout start_election
        known_leader := none

    extend action become_leader
        known_leader := self

    # A leader that hears from no majority resigns.
    timeout step_down
        require mode == leader
        follow()
        known_leader := none

    extend on AppendEntries(m)
        if m.term == term
            known_leader := m.from

invariant SameLeaderIsKnown
    forall m, n in Server:
        m.term == n.term and m.known_leader != none and n.known_leader != none =>
            m.known_leader == n.known_leader

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    expect unreachable RestartedServerVotes
