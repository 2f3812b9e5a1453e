# Raft with linearizable reads that do not write to the log: the read index.
#
# Section 6.4 of Ongaro's dissertation. When a read arrives, the leader saves its commit index and
# starts a round of heartbeats. Once a majority has confirmed that it is still the leader, it
# answers the read from its state machine, as of that index.
#
# The heartbeats of such a round are separate messages here. A real system can add the number of the
# round to AppendEntries.

spec RaftReadIndex extends raft

order Round from zero

message Confirm(term: Term, round: Round) from Server
message Confirmed(term: Term, round: Round) from Server to Server

role Server
    volatile round: Round = zero                # the number of its last read, as a leader
    volatile read_index: Index? = none          # readIndex, while a read waits for its answer
    volatile confirmed: Set[Server] = {}        # the servers that confirmed this round
    volatile answer: Index? = none              # the read index of its last answer

    # A server that is no longer the leader has no reads to answer.
    replace procedure follow
        mode := follower
        votes := {}
        before := [s in Server -> zero]
        matched := [s in Server -> zero]
        read_index := none
        confirmed := {}
        answer := none

    # Steps 1 to 3 of section 6.4. A new leader's `commit` may lag behind that of earlier leaders,
    # so reads wait until it points at an entry of this term. The read is fixed to that index.
    # A fresh `round` keeps answers to earlier heartbeats from counting for this read.
    action begin_read
        require mode == leader and read_index == none
        require term_at(commit) == term
        read_index := commit
        round := round.next
        confirmed := {self}
        answer := none
        send Confirm(term, round)

    on Confirm(m)
        require m.from != self and m.term >= term
        observe(m.term)
        send Confirmed(term, m.round) to m.from

    on Confirmed(m)
        require m.term == term and m.round == round
        confirmed := confirmed union {m.from}

    # The rest of step 3, and steps 4 and 5. A majority was still in this term after the read began,
    # so no later leader had been elected by then, and `read_index` covers every write that had
    # finished. Applying entries is not a step here, so the leader does not wait for its state
    # machine. `answer` records the index at which the read is served.
    action answer_read(q in Majority)
        require read_index != none and q subset confirmed
        answer := read_index
        read_index := none
        confirmed := {}

# --- properties -----------------------------------------------------------------------------------

# Linearizability: a read reflects everything that was committed before it began.
invariant ReadsAreFresh
    forall n in Server, i in Index: n.answer != none and due[n][i] != none => i <= n.answer

invariant ConfirmedInThisRound
    forall n, s in Server: s in n.confirmed => s == n or sent Confirmed(n.term, n.round) from s to n

# A server confirms a leader only while it is in the leader's term.
step ConfirmedInTheTerm
    forall n, c in Server, t in Term, r in Round:
        sent Confirmed(t, r) from n to c and not old(sent Confirmed(t, r) from n to c) =>
            n.term == t

reachable ReadIsAnswered
    exists n in Server: n.answer != none

reachable AnotherLeadsMeanwhile
    exists m, n in Server:
        m.read_index != none and n.mode == leader and m.term < n.term

# The commits at the time when a server began its last read.
ghost due: Map[Server, Map[Index, Commit?]] = [n in Server -> [i in Index -> none]]

after Server.begin_read(n)
    due[n] := committed

# --- proof ----------------------------------------------------------------------------------------
#
# Commits that the read index misses were made in later terms, by quorums whose members had left the
# leader's term when the read began. So no such member confirms this round.

lemma AppendGoesToAnother
    forall m in sent AppendEntries: m.from != m.to

lemma ReaderLeads
    forall n in Server: n.read_index != none or n.answer != none => n.mode == leader
    forall n, s in Server: s in n.confirmed => n.mode == leader

lemma ConfirmIsOfTheLeader
    forall t in Term, r in Round, n in Server: sent Confirm(t, r) from n =>
        zero < r and t <= n.term and elected[t] != none and elected[t].leader == n
    forall t in Term, r in Round, n in Server: sent Confirm(t, r) from n and t == n.term =>
        if n.mode == leader then r <= n.round else n.round == zero

lemma ConfirmedWasAsked
    forall t in Term, r in Round, n, s in Server:
        sent Confirmed(t, r) from s to n => sent Confirm(t, r) from n

lemma LeaderKnowsItsCommits
    forall n in Server, i in Index:
        n.mode == leader and committed[i] != none and committed[i].term == n.term =>
            committed[i].index <= n.commit

# Once a leader has committed an entry of its own term, it lacks only commits of later terms.
lemma UnknownCommitIsLater
    forall n in Server, i in Index:
        n.mode == leader and n.term_at(n.commit) == n.term and n.commit < i and
        committed[i] != none => n.term < committed[i].term

lemma CommittedByThoseInTheTerm
    forall i in Index, n in Server:
        committed[i] != none and n in committed[i].by => committed[i].term <= n.term

lemma LaterCommitIsNotConfirmed
    forall n, s in Server, i in Index:
        n.read_index != none and due[n][i] != none and n.read_index < i and s in due[n][i].by =>
            n.term < s.term and not sent Confirmed(n.term, n.round) from s to n

proof UnknownCommitIsLater
    from LeaderKnowsItsCommits, MatchIsAck, LeaderAcksItself, LaterLeaderHasIt, LeadersAgree,
        LeaderHasItsLog, LaterLeadersHaveIt, CommittedIsInItsTerm, CommittedInItsTerm,
        LeaderWasElected, LeadersEntryIsOfALeader, TermsGrow, CandidateVotesForItself, LogEnds
proof CommittedByThoseInTheTerm
    from CommittedByQuorum, CommittedInItsTerm, AckIsOfTheTerm

proof AckedIsKept by Server.on AppendEntries
    from AckedIsKept, LaterLeaderHasIt, EntryIsOfALeader, AppendIsOfTheLeader, LogAgreesWithLeader,
        LeadersEntryIsOfALeader, LeadersAgree, AckIsOfTheTerm, LogEnds, EntriesHaveTerms
proof LaterCommitIsNotConfirmed by Server.begin_read
    from LaterCommitIsNotConfirmed, UnknownCommitIsLater, CommittedByThoseInTheTerm,
        ConfirmedWasAsked, ConfirmIsOfTheLeader
proof ReadsAreFresh by Server.answer_read
    from ReadsAreFresh, LaterCommitIsNotConfirmed, ConfirmedInThisRound

# --- instances ------------------------------------------------------------------------------------

# Servers with weights: here s0 alone is a quorum, and the other server is not.
instance two_servers_with_weights
    Server = 2
    Majority = {s0}, {s0, s1}
    Value = 1
    Term = 3
    Index = 3
    Round = 2
    timeouts <= 2
    crashes <= 1
    messages <= 6
    expect states 321313

instance two_servers
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    Round = 3
    timeouts <= 2
    crashes <= 1
    messages <= 10
    expect states 26268
    expect unreachable SuffixIsTruncated
    expect unreachable AnotherLeadsMeanwhile

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    Round = 2
    timeouts <= 2
    crashes <= 0
    messages <= 8
    expect states 204757
    expect unreachable RestartedServerVotes

# No limit on messages, timeouts or crashes.
instance three_servers_unlimited
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    Round = 2
    engine reduced
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, ReadsAreFresh,
        ConfirmedInThisRound, ConfirmedInTheTerm, ReadIsAnswered
