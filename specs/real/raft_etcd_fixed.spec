# Raft as the library of etcd implements it, with a fixed set of members.
#
# After `raft.go` of etcd-io/raft 3.6. It differs from the paper: a leader sends entries without
# waiting for replies, heartbeats are separate messages, a leader can step down in its own term
# (CheckQuorum), and the commit index is on disk. `raft_etcd.spec` adds membership changes.
#
# A step includes its write to disk. Snapshots and reads are left out. PreVote, leases and flow
# control only prevent steps, so the spec allows all runs with and without them.
#
# Each change of the commit index is on disk at once. etcd does not sync for a commit alone, and a
# crash that loses such a write is left out.

spec RaftEtcdFixed extends ../raft

# MsgHeartbeat. Its reply only affects flow control and CheckQuorum, and is left out.
message Heartbeat(term: Term, commit: Index) from Server to Server

role Server
    replace durable commit: Index = zero        # part of HardState

    # CheckQuorum has failed, or the election is lost. A server can also learn of a later term from
    # a message that this spec does not have, such as a refused PreVote.
    timeout step_down(t in Term)
        observe(t)
        follow()

    # A server that knows the leader of its term refuses to vote, even if it has not voted yet.
    replace on RequestVote(m)
        require m.from != self
        pick knows_leader in Bool where not knows_leader or m.term == term and voted_for == none
        observe(m.term)
        let free = voted_for == none and not knows_leader or voted_for == m.from
        let up_to_date = m.last_term > term_at(last) or
            m.last_term == term_at(last) and m.last_index >= last
        if m.term == term and free and up_to_date
            voted_for := m.from
            send Vote(term, true) to m.from
        else
            send Vote(term, false) to m.from

    # Pipelining, probing and retransmission: the leader sends any part of its log.
    replace action send_entries(s in Server, from_index in Index, to_index in Index)
        require mode == leader and s != self and from_index <= to_index <= last
        let entries = [i in Index -> if from_index < i <= to_index then log[i] else none]
        send AppendEntries(term, from_index, term_at(from_index), entries, to_index, commit) to s

    replace on AppendEntries(m)
        if m.term < term
            # This reply acknowledges nothing. Its term makes the old leader step down.
            send AppendReply(term, true, zero) to m.from
        else
            observe(m.term)
            follow()
            if m.prev_index < commit
                # Committed entries may have been compacted, so they are not compared.
                send AppendReply(term, true, commit) to m.from
            elif not agrees(m.prev_index, m.prev_term)
                send AppendReply(term, false, zero) to m.from
            else
                let news = exists i in Index:
                    m.prev_index < i <= m.last_index and term_at(i) != m.entries[i].term
                if news
                    log := [i in Index -> if i <= m.prev_index then log[i] else m.entries[i]]
                    last := m.last_index
                commit := max(commit, min(m.leader_commit, m.last_index))
                send AppendReply(term, true, m.last_index) to m.from

    # The receiver does not compare logs, so it must only commit what it has acknowledged.
    action send_heartbeat(s in Server, n in Index)
        require mode == leader and s != self and n <= commit and n <= matched[s]
        send Heartbeat(term, n) to s

    on Heartbeat(m)
        if m.term < term
            send AppendReply(term, true, zero) to m.from
        else
            observe(m.term)
            follow()
            commit := max(commit, m.commit)

# --- properties -----------------------------------------------------------------------------------

# Unlike in the paper, this includes restarts.
replace step CommitIndexIncreases
    forall n in Server: old(n.commit) <= n.commit

# A restart keeps the commit index, so it leaves the same state as `step_down`.
replace reachable RestartedServerVotes
    exists n, c in Server, i in Index, t, u in Term:
        sent AppendEntries(t, _, _, _, _, i) from n and zero < i <= n.commit and
        sent Vote(u, true) from n to c and t < u

reachable HeartbeatCommits
    exists n in Server: n.commit != zero and sent Heartbeat(_, n.commit) to n and
        not sent AppendEntries(_, _, _, _, _, n.commit) to n

# --- ghost state ----------------------------------------------------------------------------------

replace after Server.on AppendEntries(n, m)
    acked[n.term][n] := if n.term != m.term then acked[n.term][n]
        else if m.prev_index < old(n.commit) then max(acked[n.term][n], n.commit)
        else if old(n.agrees(m.prev_index, m.prev_term)) then max(acked[n.term][n], m.last_index)
        else acked[n.term][n]

# --- proof ----------------------------------------------------------------------------------------

lemma HeartbeatIsAcked
    forall m in sent Heartbeat: m.commit <= acked[m.term][m.to]

lemma HeartbeatIsCommitted
    forall m in sent Heartbeat: m.commit != zero =>
        committed[m.commit] != none and committed[m.commit].term <= m.term

# Until a server moves to a later term, it has the entries that it has acknowledged.
lemma AckedIsInLog
    forall n in Server, i in Index:
        i <= acked[n.term][n] => entry(n, i) == leader_log[n.term][i]

lemma HeartbeatIsInLog
    forall m in sent Heartbeat: m.to.term <= m.term => m.commit <= m.to.last
    forall m in sent Heartbeat, i in Index: m.to.term <= m.term and zero < i <= m.commit =>
        committed[i] != none and entry(m.to, i) == committed[i].entry

# If a message overwrites an entry that may be committed, it contains this entry.
lemma OverwrittenIsSent
    forall m in sent AppendEntries, t in Term, i, j in Index, q in Majority:
        leader_has(t, i, t) and log_has(m.to, i, t) and m.to.term <= m.term and m.prev_index < i and
        m.prev_index < j <= m.last_index and m.entries[j] != none and
        m.to.term_at(j) != m.entries[j].term =>
            escaped(t, i, q) or m.entries[i] != none and m.entries[i].term == t

lemma AckedIsOfTheSender
    forall m in sent AppendEntries, i in Index:
        leader_has(m.term, i, m.term) and m.to.term <= m.term and
        (i <= m.to.commit or i <= m.prev_index and m.to.agrees(m.prev_index, m.prev_term)) =>
            log_has(m.to, i, m.term)
    forall m in sent AppendEntries, i in Index:
        leader_has(m.term, i, m.term) and m.prev_index < i <= m.last_index =>
            m.entries[i] != none and m.entries[i].term == m.term and m.term != zero

proof AckedIsOfTheSender
    from AppendIsOfTheLeader, CommitIsInLaterLeaders, LogAgreesWithLeader, LogEnds, EntriesHaveTerms
proof OverwrittenIsSent
    from LaterLeaderHasIt, EntryIsOfALeader, AppendIsOfTheLeader, LogAgreesWithLeader, LogEnds
proof AckedIsKept by Server.on AppendEntries
    from AckedIsKept, OverwrittenIsSent, AckedIsOfTheSender, AppendIsOfTheLeader,
        LogAgreesWithLeader, LogEnds
proof HeartbeatIsInLog
    from HeartbeatIsAcked, HeartbeatIsCommitted, AckedIsInLog, AckIsOfTheTerm, LogEnds,
        LaterLeadersHaveIt, CommittedInOrder

# --- instances ------------------------------------------------------------------------------------

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    messages <= 6
    expect states 309948
    expect unreachable SuffixIsTruncated
    expect unreachable RestartedServerVotes

# The situations that the other instance is too small for.
instance witnesses
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    engine reduced
    allow unchecked errors
    check SuffixIsTruncated, RestartedServerVotes
