# A leader makes a peer that is up to date start an election at once (section 3.10 of Ongaro's
# dissertation).
spec HandOver extends raft

message TimeoutNow(term: Term) from Server to Server

role Server
    action hand_over(s in Server)
        require mode == leader and s != self and matched[s] == last
        send TimeoutNow(term) to s

    on TimeoutNow(m)
        require m.term == term and mode != leader
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        send RequestVote(term, last, term_at(last))

after Server.on TimeoutNow(n, m)
    voted[n.term][n] := n.voted_for

invariant OnlyTheLeaderHandsOver
    forall m in sent TimeoutNow, n in Server: n.mode == leader and n.term == m.term => n == m.from

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    expect unreachable RestartedServerVotes
