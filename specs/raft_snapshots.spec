# Raft with log compaction: a server replaces the beginning of its log with a snapshot of its state
# machine, and a leader sends its snapshot to a follower that needs discarded entries.
#
# After chapter 5 of Ongaro's dissertation. Rule numbers refer to its Figure 5.3 (section 7 of the
# extended paper has the same figure). A snapshot is one message: it is not split into chunks.
#
# The state of the state machine is modelled by the values that it has applied, by index.

spec RaftSnapshots extends raft

# Carries the leader's snapshot, in place of the entries that it covers. The reply is the
# same as to AppendEntries: the follower has everything up to last_index.
message InstallSnapshot(
    term: Term, last_index: Index, last_term: Term, state: Map[Index, Value?]) from Server to Server

role Server
    # The snapshot covers the entries up to an index. It has the term of the last one (section 5.1).
    durable saved: Index = zero                                 # where the snapshot ends
    durable saved_term: Term = zero                             # the term of the entry at `saved`
    durable state: Map[Index, Value?] = [i in Index -> none]

    # The log after the snapshot is [saved.next .. last], and `log` has no other entries.
    replace define term_at(i in Index) =
        if i == saved then saved_term else if log[i] == none then zero else log[i].term

    # A snapshot covers only committed entries, so every leader has the same ones there.
    replace define agrees(i in Index, t in Term) = i < saved or i <= last and term_at(i) == t

    define known = max(commit, saved)           # known to be committed, and applied
    define value_at(i in Index) = if i <= saved then state[i] else log[i].value
    define keeps(i in Index, e in Entry) = if i <= saved then state[i] == e.value else log[i] == e

    # A server may compact its log at any time, but only up to `known`: later entries may change.
    action take_snapshot(i in Index)
        require saved < i <= known
        state := [j in Index -> if j <= i then value_at(j) else none]
        saved_term := term_at(i)
        log := [j in Index -> if j <= i then none else log[j]]
        saved := i

    replace action send_entries(s in Server, to_index in Index)
        require mode == leader and s != self
        require before[s] <= to_index <= last
        require saved <= before[s]              # it still has the term there, and what follows
        let entries = [i in Index -> if before[s] < i <= to_index then log[i] else none]
        send AppendEntries(term, before[s], term_at(before[s]), entries, to_index, commit) to s

    # The entries that s needs next are no longer in `log`, so AppendEntries cannot help it. The
    # leader sends the snapshot that replaced them.
    action send_snapshot(s in Server)
        require mode == leader and s != self
        require before[s] < saved
        send InstallSnapshot(term, saved, saved_term, state) to s

    on InstallSnapshot(m)
        if m.term < term
            # Rule 1. The sender's term is over, so its snapshot is refused.
            send AppendReply(term, false, zero) to m.from
        else
            observe(m.term)
            follow()
            if m.last_index > known             # else its state machine is further ahead
                # Rules 6 and 7. If the log agrees with the snapshot where that ends, the entries
                # after it may be valid, and stay. Otherwise no entry is kept.
                let retain = m.last_index <= last and term_at(m.last_index) == m.last_term
                log := [i in Index -> if retain and i > m.last_index then log[i] else none]
                last := if retain then last else m.last_index
                # Rule 8. The leader's snapshot becomes this server's own, and counts as committed.
                state := m.state
                saved := m.last_index
                saved_term := m.last_term
                commit := m.last_index
            send AppendReply(term, true, m.last_index) to m.from

    # As in Raft, but entries that the snapshot covers count as present.
    replace on AppendEntries(m)
        if m.term < term
            send AppendReply(term, false, zero) to m.from
        else
            observe(m.term)
            follow()
            if not agrees(m.prev_index, m.prev_term)
                send AppendReply(term, false, zero) to m.from
            else
                let news = exists i in Index:
                    max(m.prev_index, saved) < i <= m.last_index and
                    term_at(i) != m.entries[i].term
                if news
                    log := [i in Index ->
                        if i <= saved then none
                        else if i <= m.prev_index then log[i]
                        else m.entries[i]]
                    last := m.last_index
                commit := max(commit, min(m.leader_commit, m.last_index))
                send AppendReply(term, true, m.last_index) to m.from

# --- properties -----------------------------------------------------------------------------------
#
# The properties of Raft, where an entry may be in the log or in the snapshot.

replace step LeaderAppendOnly
    forall n in Server, i in Index:
        old(n.mode) == leader and n.mode == leader and old(n.log[i]) != none =>
            n.keeps(i, the old(n.log[i]))

replace invariant LogMatching
    forall m, n in Server, i, j in Index, t in Term:
        m.has(i, t) and n.has(i, t) and j <= i and m.log[j] != none and n.log[j] != none =>
            m.log[j] == n.log[j]

replace invariant LeaderCompleteness
    forall n in Server, i in Index:
        n.mode == leader and committed[i] != none and committed[i].term <= n.term =>
            n.keeps(i, committed[i].entry)

replace invariant StateMachineSafety
    forall m, n in Server, i in Index:
        zero < i and i <= m.known and i <= n.known => m.value_at(i) == n.value_at(i)
    forall n in Server, i in Index:
        zero < i <= n.known => committed[i] != none and n.keeps(i, committed[i].entry)

replace invariant CommittedIsNeverLost
    forall i in Index: committed[i] != none =>
        exists q in Majority: forall n in q: n.keeps(i, committed[i].entry)

# The log continues where the snapshot ends, without a gap.
invariant SnapshotFits
    forall n in Server: n.saved <= n.last
    forall n in Server, i in Index: n.log[i] != none <=> n.saved < i <= n.last
    forall n in Server, i in Index: n.state[i] != none <=> zero < i <= n.saved
    forall n in Server: n.saved != zero =>
        committed[n.saved] != none and committed[n.saved].entry.term == n.saved_term

# The entries after a snapshot have its term or later ones.
invariant TermsGrowAfterASnapshot
    forall n in Server, i in Index: n.log[i] != none => n.saved_term <= n.log[i].term

invariant OneServerSendsInATerm
    forall m, n in sent AppendEntries: m.term == n.term => m.from == n.from
    forall m in sent InstallSnapshot, n in sent AppendEntries: m.term == n.term => m.from == n.from

# A leader does not send entries that it has discarded.
invariant SentEntriesAreThere
    forall m in sent AppendEntries, i in Index:
        m.entries[i] != none <=> m.prev_index < i <= m.last_index

step SnapshotsGrow
    forall n in Server: old(n.saved) <= n.saved

replace reachable SuffixIsTruncated
    exists m in sent AppendEntries, i in Index:
        m.prev_index < i <= m.last_index and
        m.from.log[i] != none and m.from.log[i] != m.entries[i]

# A server has a value in its snapshot that it never received in an entry.
reachable SnapshotIsInstalled
    exists n in Server, i in Index: zero < i <= n.saved and
        (forall m in sent AppendEntries: m.to == n => m.entries[i] == none) and
        (forall m in sent AppendEntries: m.from != n)

reachable LogGoesOnAfterASnapshot
    exists n in Server: zero < n.saved and n.saved < n.last

# --- ghost state ----------------------------------------------------------------------------------

# The log that a server would have if it had discarded nothing. For the part that an installed
# snapshot covers, this is the log of the leader that sent it.
ghost whole: Map[Server, Map[Index, Entry?]] = [n in Server -> [i in Index -> none]]

replace define entry(n in Server, i in Index) = whole[n][i]

after Server.client_request(n, v)
    whole[n][n.last] := n.log[n.last]

after Server.on AppendEntries(n, m)
    whole[n] := [i in Index -> if i <= n.saved then whole[n][i] else n.log[i]]

after Server.on InstallSnapshot(n, m)
    if old(n.saved) < n.saved
        whole[n] := [i in Index -> if i <= n.saved then leader_log[n.term][i] else n.log[i]]
    if n.term == m.term
        acked[n.term][n] := max(acked[n.term][n], m.last_index)

# --- proof ----------------------------------------------------------------------------------------
#
# Raft's lemmas hold for the logs in `whole`. Discarded entries are committed, so every leader has
# the same ones there, and the snapshot represents them.

# What a server really stores: the end of the whole log, and the values of its beginning.

lemma LogIsWhole
    forall n in Server, i in Index: n.log[i] == (if n.saved < i then whole[n][i] else none)

lemma SnapshotIsCommitted
    forall n in Server, i in Index: zero < i <= n.saved =>
        committed[i] != none and whole[n][i] == committed[i].entry and
        n.state[i] == committed[i].entry.value
    forall n in Server: n.saved != zero => committed[n.saved].term <= n.term
    forall n in Server: n.saved == zero => n.saved_term == zero

# Snapshots in transit.

lemma SentSnapshotIsOfTheLeader
    forall m in sent InstallSnapshot:
        elected[m.term] != none and elected[m.term].leader == m.from and
        zero < m.last_index <= leader_last[m.term] and
        leader_has(m.term, m.last_index, m.last_term)

lemma SentSnapshotIsCommitted
    forall m in sent InstallSnapshot, i in Index: m.state[i] != none <=> zero < i <= m.last_index
    forall m in sent InstallSnapshot:
        committed[m.last_index] != none and committed[m.last_index].term <= m.term
    forall m in sent InstallSnapshot, i in Index: zero < i <= m.last_index =>
        committed[i] != none and leader_log[m.term][i] == committed[i].entry and
        m.state[i] == committed[i].entry.value

# Consequences in each state.

lemma KnownIsCommitted
    forall n in Server, i in Index:
        zero < i <= n.known => committed[i] != none and whole[n][i] == committed[i].entry

# A term that a server knows is the one in the whole log.
lemma TermIsWhole
    forall n in Server, i in Index:
        n.saved <= i <= n.last => if i == zero then n.term_at(i) == zero
            else log_has(n, i, n.term_at(i))

# A leader of the server's term, or of a later one, has everything that the snapshot covers.
lemma LeadersHaveTheSnapshot
    forall n in Server, u in Term, i in Index:
        i <= n.saved and elected[u] != none and n.term <= u => whole[n][i] == leader_log[u][i]

proof KnownIsCommitted
    from SnapshotIsCommitted, CommitIsCommitted
proof TermIsWhole
    from LogIsWhole, SnapshotFits, SnapshotIsCommitted, LogEnds
proof LeadersHaveTheSnapshot
    from SnapshotIsCommitted, LaterLeadersHaveIt, LogEnds

proof CommitIsCommitted by Server.on AppendEntries
    from CommitIsCommitted, CommitIsInLaterLeaders, SnapshotIsCommitted, LeadersHaveTheSnapshot,
        TermIsWhole, LogAgreesWithLeader, AppendIsOfTheLeader, LogEnds, EntriesHaveTerms,
        LogIsWhole, SnapshotFits, CommitIsInLog

replace proof LogMatching
    from PrefixIsOfALeader, LogIsWhole
replace proof LeaderCompleteness
    from LaterLeadersHaveIt, LeaderHasItsLog, LeaderWasElected, CommittedInItsTerm, LogIsWhole,
        SnapshotIsCommitted
replace proof StateMachineSafety
    from KnownIsCommitted, LogIsWhole, SnapshotIsCommitted, LogEnds
replace proof CommittedIsNeverLost
    from CommittedByQuorum, AckedIsKept, CommittedInItsTerm, CommittedIsInItsTerm,
        PrefixIsOfALeader, LogIsWhole, SnapshotIsCommitted
proof TermsGrowAfterASnapshot
    from TermsGrow, TermIsWhole, LogIsWhole, SnapshotFits, SnapshotIsCommitted
proof OneServerSendsInATerm
    from AppendIsOfTheLeader, SentSnapshotIsOfTheLeader
proof SentEntriesAreThere
    from AppendIsOfTheLeader, LogEnds

# --- instances ------------------------------------------------------------------------------------

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    messages <= 6
    expect states 60269
    expect unreachable SuffixIsTruncated
    expect unreachable RestartedServerVotes
    expect unreachable LogGoesOnAfterASnapshot

instance three_indices
    Server = 3
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 0
    messages <= 7
    expect states 491545
    expect unreachable RestartedServerVotes

# No limit on messages, timeouts or crashes.
instance three_servers_unlimited
    Server = 3
    Value = 1
    Term = 2
    Index = 3
    engine reduced
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, SnapshotFits,
        TermsGrowAfterASnapshot, OneServerSendsInATerm, SentEntriesAreThere, SnapshotsGrow,
        LogGoesOnAfterASnapshot

# The situation that the other instances are too small for.
instance witnesses
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    engine reduced
    allow unchecked errors
    check RestartedServerVotes
