# A textbook's simplified description of Raft, modelled literally. It is not Raft, and it is wrong.
#
# Equal terms are the only condition for a vote (step 3 of the description). Anybody can stand in a
# term (1 and 2), and a majority elects (4). There is no log: commands go from the leader (5)
# straight into each state machine (6).
#
# A node can vote twice in a term, so a term may have two leaders. And requests have no order, so
# two nodes may execute different requests at the same position.
#
# Where the description is silent, the spec assumes the best: the present leader's term is the
# node's own term, a candidate votes for itself, a node remembers its term and the executed commands
# when it restarts, and no node crashes.

spec NaiveRaft

sort   Server
sort   Command
order  Term from zero
order  Index from zero
quorum Majority of Server

message RequestVote(term: Term) from Server
message Vote(term: Term) from Server to Server
message Execute(term: Term, command: Command) from Server

network lossy, duplicating, reordering

role Server
    durable term: Term = zero
    durable votes: Set[Server] = {}         # in the present term, for this candidate
    durable leading: Bool = false
    durable executed: Seq[Index, Command] = []

    # Steps 1 and 2.
    timeout begin_term
        term := term.next
        votes := {self}
        leading := false
        send RequestVote(term)

    # (In Raft, a server also checks its earlier vote and the candidate's log.)
    on RequestVote(m)
        require m.from != self and m.term == term
        send Vote(m.term) to m.from

    # Step 4.
    on Vote(m)
        require m.term == term and m.from not in votes
        votes := votes union {m.from}
        leading := leading or exists q in Majority: q subset votes

    # Step 5.
    action request(c in Command)
        require leading
        send Execute(term, c)

    # Step 6. (In Raft, a server executes a command at the log index that the leader assigned, and
    # only when it is committed.)
    on Execute(m)
        executed := append(executed, m.command)

invariant ElectionSafety
    forall m, n in Server: m.leading and n.leading and m.term == n.term => m == n

# State Machine Safety in Raft: no two servers apply different commands at the same index.
invariant StateMachineSafety
    forall m, n in Server, i in Index:
        zero < i <= length(m.executed) and i <= length(n.executed) => m.executed[i] == n.executed[i]

reachable SomeoneLeads
    exists n in Server: n.leading

# Two candidates of one term win with the vote of the same server, or with each other's.
instance election
    Server = 3
    Command = 1
    Term = 2
    Index = 1
    check ElectionSafety, SomeoneLeads
    expect violated ElectionSafety after 6 steps

# Even a single leader is not enough: its requests arrive at the servers in different orders.
instance commands
    Server = 3
    Command = 2
    Term = 2
    Index = 2
    check StateMachineSafety, SomeoneLeads
    expect violated StateMachineSafety after 8 steps
