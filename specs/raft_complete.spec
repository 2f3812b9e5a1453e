# Raft with snapshots and membership changes: everything that a server does in a real system.
#
# Combines chapters 3 to 5 of Ongaro's dissertation. A snapshot replaces the entries that define the
# members, so it must include the latest configuration (section 5.1).

spec RaftComplete extends raft_membership, raft_snapshots without proof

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
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, OneStepAtATime,
        MembersAreNotEmpty, CommitIsInTheLog, RemovedLeaderStepsDown, SnapshotFits,
        TermsGrowAfterASnapshot, OneServerSendsInATerm, SentEntriesAreThere, SnapshotsGrow,
        SnapshotsAgreeOnMembers, MembersAreInASnapshot
