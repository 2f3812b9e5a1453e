# Raft with snapshots and single-server membership changes, but without reads or pre-votes.
#
# Combines chapter 3 and sections 4.1 and 5.1 of Ongaro's dissertation. A snapshot replaces the
# entries that define the members, so it must include the latest configuration. Reads, pre-vote and
# joint consensus are left out; each has a spec of its own.

spec RaftComplete extends raft_membership, raft_snapshots
    with proof without proof of UpToDateHasIt, proof of CommitIsCommitted,
        proof of CommittedIsNeverLost

replace message InstallSnapshot(
    term: Term, last_index: Index, last_term: Term, members: Set[Server],
    state: Map[Index, Value?]) from Server to Server

role Server
    durable saved_members: Set[Server] = first      # the configuration at the end of the snapshot

    replace define members_at(i in Index) =
        if last_change(i) == zero then saved_members else the log[last_change(i)].members

    replace action take_snapshot(i in Index)
        require saved < i <= known
        saved_members := members_at(i)
        state := [j in Index -> if j <= i then value_at(j) else none]
        saved_term := term_at(i)
        log := [j in Index -> if j <= i then none else log[j]]
        saved := i

    replace action send_snapshot(s in Server)
        require mode == leader and s != self
        require before[s] < saved
        send InstallSnapshot(term, saved, saved_term, saved_members, state) to s

    replace on InstallSnapshot(m)
        if m.term < term
            send AppendReply(term, false, zero) to m.from
        else
            observe(m.term)
            follow()
            if m.last_index > known
                let retain = m.last_index <= last and term_at(m.last_index) == m.last_term
                log := [i in Index -> if retain and i > m.last_index then log[i] else none]
                last := if retain then last else m.last_index
                state := m.state
                saved := m.last_index
                saved_term := m.last_term
                saved_members := m.members
                commit := m.last_index
            send AppendReply(term, true, m.last_index) to m.from

# --- properties -----------------------------------------------------------------------------------

replace invariant CommittedIsNeverLost
    forall i in Index: committed[i] != none =>
        forall n in committed[i].by: n.keeps(i, committed[i].entry)

# A configuration entry has no value for the state machine.
replace invariant SnapshotFits
    forall n in Server: n.saved <= n.last
    forall n in Server, i in Index: n.log[i] != none <=> n.saved < i <= n.last
    forall n in Server, i in Index: n.state[i] != none => zero < i <= n.saved
    forall n in Server: n.saved != zero =>
        committed[n.saved] != none and committed[n.saved].entry.term == n.saved_term

# The members at the end of a snapshot do not depend on which server took it, or on what was
# discarded.
invariant SnapshotsAgreeOnMembers
    forall m, n in Server: m.saved == n.saved => m.saved_members == n.saved_members
    forall m, n in Server:
        m.saved < n.saved and n.saved <= m.known => m.members_at(n.saved) == n.saved_members

reachable MembersAreInASnapshot
    exists n in Server: n.saved_members != first

# The server never received the entry that changed the members.
reachable MembersAreInstalled
    exists n in Server: n.saved_members != first and
        (forall m in sent AppendEntries, i in Index: m.to == n => m.entries[i] == none) and
        (forall m in sent AppendEntries: m.from != n)

# --- proof ----------------------------------------------------------------------------------------
#
# The lemmas of raft_membership.spec hold for the logs in `whole`, and those of raft_snapshots.spec
# relate these to what the servers store. It remains to show that a server finds the same members
# in its snapshot and log as in its whole log.

after Server.change_membership(n, s)
    whole[n][n.last] := n.log[n.last]

private proof

# As in raft_snapshots.spec, but a configuration entry has no value.
replace lemma SentSnapshotIsCommitted
    forall m in sent InstallSnapshot, i in Index: m.state[i] != none => zero < i <= m.last_index
    forall m in sent InstallSnapshot:
        committed[m.last_index] != none and committed[m.last_index].term <= m.term
    forall m in sent InstallSnapshot, i in Index: zero < i <= m.last_index =>
        committed[i] != none and leader_log[m.term][i] == committed[i].entry and
        m.state[i] == committed[i].entry.value

# 1. A snapshot has the last configuration among the committed entries that it covers.

define committed_entry(i in Index) = if committed[i] == none then none else committed[i].entry
define config_at(n in Server, i in Index) =
    max k in Index where k == zero or k <= i and is_config(whole[n][k])
define is_last_config(k in Index, i in Index) =
    k <= i and (k == zero or is_config(committed_entry(k))) and
    forall l in Index: k < l <= i => not is_config(committed_entry(l))

explicit lemma SavedMembersAreCommitted
    forall n in Server, k in Index:
        is_last_config(k, n.saved) => n.saved_members == members_of(committed_entry(k))
proof SavedMembersAreCommitted by every step
    from SavedMembersAreCommitted(n, k), SentMembersAreCommitted(_, k), SnapshotIsCommitted
proof SavedMembersAreCommitted by Server.take_snapshot(s, i)
    from SavedMembersAreCommitted(n, k), MembersAreOfTheWholeLog(s, i), KnownIsCommitted(s, _),
        CommittedInItsTerm, LogEnds

explicit lemma SentMembersAreCommitted
    forall m in sent InstallSnapshot, k in Index:
        is_last_config(k, m.last_index) => m.members == members_of(committed_entry(k))
proof SentMembersAreCommitted by every step
    from SentMembersAreCommitted(m, k), SavedMembersAreCommitted(_, k), SentSnapshotIsCommitted

explicit lemma MembersAreOfTheWholeLog
    forall n in Server, i in Index:
        n.saved <= i => n.members_at(i) == members_of(whole[n][config_at(n, i)])
proof MembersAreOfTheWholeLog
    from SavedMembersAreCommitted(n, config_at(n, i)), LogIsWhole(n, _), SnapshotIsCommitted(n, _),
        CommittedInItsTerm, LogEnds

replace proof UsesItsLastConfig
    from MembersAreOfTheWholeLog(n, n.last), LogIsOfItsLastTerm(n, _), SnapshotFits(n), LogEnds

# 2. The steps act on the whole log. The assertions give this to the inherited proofs.

define is_stored(n in Server) =
    n.saved <= n.last and
    n.saved_term == (if whole[n][n.saved] == none then zero else whole[n][n.saved].term) and
    forall i in Index: n.log[i] == (if n.saved < i then whole[n][i] else none)

explicit lemma WholeLogIsStored
    forall n in Server: is_stored(n)
proof WholeLogIsStored
    from LogIsWhole(n, _), TermIsWhole(n, n.saved), SnapshotFits(n), LogEnds

after Server.on AppendEntries(n, m)
    assert AppendsToTheWholeLog: old(is_stored(n))
    assert SenderHasTheSnapshot: forall i in Index:
        old(n.term) <= m.term and i <= n.saved => old(whole[n][i]) == leader_log[m.term][i]
proof AppendsToTheWholeLog by Server.on AppendEntries(n, m)
    from WholeLogIsStored(n)
proof SenderHasTheSnapshot by Server.on AppendEntries(n, m)
    from LeadersHaveTheSnapshot(n, m.term, i), AppendIsOfTheLeader(m)

after Server.change_membership(n, s)
    assert ChangesTheWholeLog: old(is_stored(n)) and n.saved <= n.commit
proof ChangesTheWholeLog by Server.change_membership(n, s)
    from WholeLogIsStored(n), CandidateVotesForItself(n)
proof ChangeIsOneStep by Server.change_membership(n, s)
    from ChangeIsOneStep(t, k), ParentIsTheLastChange(t, k), MembersAreOfTheWholeLog(n, n.last),
        LeaderHasItsLog, LogEnds

after Server.advance_commit(n, i)
    assert CommitsTheWholeLog: is_stored(n)
proof CommitsTheWholeLog by Server.advance_commit(n, i)
    from WholeLogIsStored(n)
replace proof MayCommit by Server.advance_commit(n, i)
    from UsesItsLastConfig(n), LogIsWhole(n, i)

proof UpToDateHasIt
    from PrefixIsOfALeader, EntryIsOfALeader, LogEnds, TermsGrow, TermIsWhole, SnapshotFits
proof AppendIsOfTheLeader by Server.send_entries(n, s, to_index)
    from AppendIsOfTheLeader, WholeLogIsStored(n), LeaderWasElected(n), LeaderHasItsLog, LogEnds
proof CommitIsCommitted by Server.on AppendEntries(s, m)
    from CommitIsCommitted(n, i), CommitIsInLaterLeaders(s, _, m.term),
        CommitIsInLaterLeaders(m, i), AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _),
        LogAgreesWithLeader(s, m.term, _, _, i), EntriesHaveTerms, LogEnds

proof EntryIsOfALeader by Server.on InstallSnapshot(s, m)
    from EntryIsOfALeader(n, i, t), LeadersEntryIsOfALeader(m.term, i, t), LogIsWhole(s, i)
proof PrefixIsOfALeader by Server.on InstallSnapshot(s, m)
    from PrefixIsOfALeader(n, i, j, t), LeadersPrefixIsOfALeader(m.term, i, j, t),
        SentSnapshotIsOfTheLeader(m), LogAgreesWithLeader(s, m.term, m.last_term, m.last_index, j),
        WholeLogIsStored(s), LogEnds
proof AckedIsKept by Server.on InstallSnapshot(s, m)
    from AckedIsKept(t, i, n), EntryIsOfALeader(s, i, t),
        LogAgreesWithLeader(s, m.term, t, i, m.last_index), SentSnapshotIsOfTheLeader(m),
        SentSnapshotIsCommitted(m, i), KnownIsCommitted(s, i), WholeLogIsStored(s), LogEnds
proof CommitIsCommitted by Server.on InstallSnapshot(s, m)
    from CommitIsCommitted(n, i), SentSnapshotIsCommitted(m, i)
proof SnapshotIsCommitted by Server.on InstallSnapshot(s, m)
    from SnapshotIsCommitted, SentSnapshotIsCommitted(m), SentSnapshotIsCommitted(m, i),
        SentSnapshotIsOfTheLeader(m)

# 3. The properties.

proof CommittedIsNeverLost
    from AckedIsKept(committed[i].term, committed[i].index, _), CommitIsNotSkipped(i, _),
        CommittedByQuorum, CommittedInItsTerm, CommittedIsInItsTerm, PrefixIsOfALeader, LogIsWhole,
        SnapshotIsCommitted
replace proof OneStepAtATime
    from MembersAreOfTheWholeLog(n, i), MembersAreOfTheWholeLog(n, i.prev), LogIsWhole(n, i),
        ChangeIsOneStep(n.term_at(i), i), ParentIsTheLastChange(n.term_at(i), i),
        PrefixIsOfALeader(n, i, _, n.term_at(i)), LogEnds
proof SnapshotsAgreeOnMembers
    from SavedMembersAreCommitted(m, config_at(m, n.saved)),
        SavedMembersAreCommitted(n, config_at(m, n.saved)), MembersAreOfTheWholeLog(m, n.saved),
        KnownIsCommitted(m, _), SnapshotIsCommitted(m, _), CommittedInItsTerm, LogEnds

# --- instances ------------------------------------------------------------------------------------

instance two_and_one
    Server = 3
    first = {s0, s1}
    Value = 1
    Term = 2
    Index = 3
    timeouts <= 1
    crashes <= 1
    messages <= 6
    allow unchecked errors
    check without lemmas
    expect states 26586
    expect unreachable EntryOfALaterTermIsCommitted
    expect unreachable SuffixIsTruncated
    expect unreachable LeaderStepsDown
    expect unreachable RestartedServerVotes

# No limit on messages, timeouts or crashes.
instance two_and_one_unlimited
    Server = 3
    first = {s0, s1}
    Value = 1
    Term = 2
    Index = 3
    engine reduced
    allow unchecked errors
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, OneStepAtATime,
        MembersAreNotEmpty, CommitIsInTheLog, RemovedLeaderStepsDown, SnapshotFits,
        TermsGrowAfterASnapshot, OneServerSendsInATerm, SentEntriesAreThere, SnapshotsGrow,
        SnapshotsAgreeOnMembers, MembersAreInASnapshot

# The situations that the other instances are too small for.
instance witnesses
    Server = 3
    first = {s0}
    Value = 1
    Term = 3
    Index = 2
    engine reduced
    allow unchecked errors
    check EntryOfALaterTermIsCommitted, SuffixIsTruncated, LeaderStepsDown, RestartedServerVotes
