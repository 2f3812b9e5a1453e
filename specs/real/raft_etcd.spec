# Raft as the library of etcd implements it, with single-server membership changes.
#
# After `raft.go` of etcd-io/raft 3.6. In Ongaro's dissertation, a server uses a configuration as
# soon as it is in its log. In etcd, it uses one when it has applied it, some time after the commit.
# `quorate conform --format etcd-raft` checks the library's traces against this spec.
#
# The members are the voters. A learner is any other server. Joint consensus is left out.
#
# The proof assumes that each change of the commit index is on disk at once. etcd does not sync for
# a commit alone, so the proof does not cover a crash that loses such a write.

spec RaftEtcd extends raft_etcd_fixed
    without AckedIsKept, VoterAsksForIt, LaterLeaderHasIt, CommittableIsAcked, CommitIsInLog,
        OverwrittenIsSent

constant first: Set[Server]                     # the members before any entry is applied

# An entry has either a command or a configuration.
replace record Entry(term: Term, value: Value?, members: Set[Server]?)

role Server
    volatile members: Set[Server] = first
    volatile applied: Index = zero              # the index of this configuration

    define changes(i in Index) = log[i] != none and log[i].members != none
    define pending(n in Index) = exists i in Index: applied < i <= n and changes(i)
    define decide(group in Set[Server]) = size(group intersect members) > size(members minus group)

    replace timeout start_election
        require mode != leader and self in members and not pending(commit)
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        send RequestVote(term, last, term_at(last))

    replace action become_leader
        require mode == candidate and decide(votes)
        mode := leader
        votes := {}
        before := [s in Server -> last]
        matched := [s in Server -> zero]

    replace action client_request(v in Value)
        require mode == leader
        last := last.next
        log[last] := Entry(term, v, none)

    # `pendingConfIndex`: the previous change is applied, and so are all entries of earlier terms.
    action change_membership(s in Server, voter in Bool)
        let settled = commit == last or has(commit.next, term)
        require mode == leader and not pending(last) and settled
        last := last.next
        log[last] := Entry(term, none, if voter then members union {s} else members minus {s})

    action apply_change
        require pending(commit)
        applied := min i in Index where applied < i <= last and changes(i)
        members := the log[applied].members

    # After a restart, the configuration can come from the server's own snapshot.
    action restore_members(n in Index)
        require applied == zero and n <= commit and changes(n)
        applied := n
        members := the log[n].members

    # A leader that has been removed can continue, but does not count itself.
    replace action advance_commit(n in Index)
        let holders = {s in Server | s == self or matched[s] >= n}
        require mode == leader and commit < n and has(n, term) and decide(holders)
        commit := n

# --- properties -----------------------------------------------------------------------------------

# The servers that take part in a commit are a majority of the leader's members, and keep the entry.
step CommitHasAMajority
    forall n in Server, i in Index:
        old(n.commit) < n.commit and old(committed[i]) != committed[i] =>
            2 * size(committed[i].by intersect n.members) > size(n.members)

replace invariant CommittedIsNeverLost
    forall i in Index: committed[i] != none =>
        forall n in committed[i].by: n.log[i] == committed[i].entry

invariant MembersAreCommitted
    forall n in Server: n.applied <= n.commit <= n.last

# A candidate or leader is at most one configuration behind its log, so its majorities intersect
# those of the latest one. This needs the commit index on disk.
invariant AtMostOneChangeBehind
    forall n in Server, i, j in Index:
        n.mode != follower and n.applied < i <= j and n.changes(i) and n.changes(j) => i == j

reachable ServerIsAdded
    exists n in Server: n not in first and n in n.members

reachable RemovedServerLeads
    exists n in Server: n.mode == leader and n not in n.members

# --- ghost state ----------------------------------------------------------------------------------

replace record Election(leader: Server, by: Set[Server])
replace record Commit(entry: Entry, term: Term, index: Index, by: Set[Server])

# `HasNoRival` below takes the place of `OneLeaderEver`.
replace after Server.become_leader(n)
    elected[n.term] := Election(n, old(n.votes))

replace after Server.advance_commit(n, i)
    let by = {s in Server | s == n or n.matched[s] >= i}
    committed := [j in Index ->
        if j == zero or i < j then committed[j]
        else if committed[j] == none then Commit(the n.log[j], n.term, i, by)
        else if n.term < committed[j].term then Commit(committed[j].entry, n.term, i, by)
        else committed[j]]

# --- proof ----------------------------------------------------------------------------------------
#
# The argument has the same parts as in raft_membership.spec. Here all configurations in use are
# committed, so an index identifies one. The danger is a server that is far behind in their
# sequence. But a server applies all changes that it knows to be committed before it starts an
# election. The proof does not use the rule that a leader commits all entries of earlier terms
# before it appends a change.

private proof

define is_config(e in Entry?) = e != none and e.members != none
define members_of(e in Entry?) = if is_config(e) then the e.members else first
define overlap(e in Entry?, f in Entry?) =
    size(members_of(e) minus members_of(f)) + size(members_of(f) minus members_of(e)) <= 1

define committed_entry(i in Index) = if committed[i] == none then none else committed[i].entry
define is_settled(i in Index, t in Term) = committed[i] != none and committed[i].term <= t
define horizon(t in Term) = max d in Index where d == zero or is_settled(d, t)

define suffices(group in Set[Server], k in Index) =
    2 * size(group intersect members_of(committed_entry(k))) > size(members_of(committed_entry(k)))
define wins(n in Server) = n.mode == candidate and suffices(n.votes, n.applied)
define backers(n in Server, i in Index) = {s in Server | s == n or n.matched[s] >= i}
define may_commit(n in Server, i in Index) =
    n.mode == leader and log_has(n, i, n.term) and suffices(backers(n, i), n.applied)

# The configuration at k is the last committed one up to d, or the one before it.
define current(k in Index, d in Index) =
    k <= d and (k == zero or is_config(committed_entry(k))) and
    forall i, j in Index:
        k < i < j <= d => not (is_config(committed_entry(i)) and is_config(committed_entry(j)))
define near(k in Index, l in Index) = overlap(committed_entry(k), committed_entry(l))
folded current, near

define is_change(t in Term, k in Index) = is_config(leader_log[t][k])
define created(t in Term, k in Index) = is_change(t, k) and leader_has(t, k, t)
define skips(u in Term, t in Term, i in Index) =
    t < u and elected[u] != none and not leader_has(u, i, t)
define overruled(t in Term, i in Index, u in Term) = exists w in Term: w <= u and skips(w, t, i)

# The index of the configuration that decided an election, or a commit, and that a change replaced.
ghost won_under: Map[Term, Index] = [t in Term -> zero]
ghost committed_under: Map[Index, Index] = [i in Index -> zero]
ghost parent: Map[Term, Map[Index, Index]] = [t in Term -> [k in Index -> zero]]

after Server.become_leader(n)
    leader_log[n.term] := n.log
    leader_last[n.term] := n.last
    won_under[n.term] := n.applied

after Server.change_membership
    leader_log[self.term][self.last] := self.log[self.last]
    leader_last[self.term] := self.last
    acked[self.term][self] := self.last
    parent[self.term][self.last] := self.applied

after Server.advance_commit(n, i)
    committed_under := [j in Index ->
        if zero < j <= i and not old(is_settled(j, n.term)) then n.applied else committed_under[j]]

# 1. What a server has acknowledged is in its log, in the log of a candidate for which it votes
# later, and in that of the winner, unless a leader in between was elected without it.

lemma AckedIsKept
    forall t in Term, i in Index, n in Server:
        leader_has(t, i, t) and i <= acked[t][n] => log_has(n, i, t) or overruled(t, i, n.term)
proof AckedIsKept by every step
    from AckedIsKept(t, i, n), AckIsOfTheTerm, LeaderHasItsLog, LogEnds
proof AckedIsKept by Server.on AppendEntries(s, m)
    from AckedIsKept(t, i, n), SenderHasIt(m, s, t, i, _), AppendIsOfTheLeader(m),
        AppendIsOfTheLeader(m, _), LogAgreesWithLeader(s, m.term, m.prev_term, m.prev_index, i),
        CommitIsInLaterLeaders(s, i, m.term), EntriesHaveTerms, LogEnds

lemma VoterAsksForIt
    forall t, u in Term, i in Index, n, c in Server:
        leader_has(t, i, t) and i <= acked[t][n] and
        t < u and voted[u][n] == c and c.term == u and c.mode == candidate =>
            log_has(c, i, t) or overruled(t, i, u)
proof VoterAsksForIt by every step
    from VoterAsksForIt(t, u, i, n, c), AckedIsKept(t, i, n), AckIsOfTheTerm, VoteIsOfTheTerm,
        LeaderHasItsLog, LogEnds
proof VoterAsksForIt by Server.on RequestVote
    from VoterAsksForIt, PresentVote, RequestTellsTheLog, AckedIsKept, UpToDateHasIt

explicit lemma WinnerWasAsked
    forall t, u in Term, i in Index, n in Server:
        leader_has(t, i, t) and i <= acked[t][n] and skips(u, t, i) and n in elected[u].by =>
            exists w in Term: w < u and skips(w, t, i)
proof WinnerWasAsked by every step
    from WinnerWasAsked(t, u, i, n), VoterAsksForIt(t, u, i, n, _), VotesWereGiven, ElectedByQuorum,
        VoteIsOfTheTerm, AckIsOfTheTerm, LeaderHasItsLog, LogEnds

lemma UpToDateHasIt
    forall n, c in Server, i in Index, t in Term:
        log_has(n, i, t) and
        (c.term_at(c.last) > n.term_at(n.last) or
            c.term_at(c.last) == n.term_at(n.last) and c.last >= n.last) =>
            log_has(c, i, t) or overruled(t, i, c.term)
proof UpToDateHasIt
    from PrefixIsOfALeader, EntryIsOfALeader, LogEnds, TermsGrow

lemma SenderHasIt
    forall m in sent AppendEntries, n in Server, t in Term, i, j in Index:
        log_has(n, i, t) and n.term <= m.term and j <= i =>
            skips(m.term, t, i) or leader_has(m.term, i, t) and entry(n, j) == leader_log[m.term][j]
proof SenderHasIt
    from EntryIsOfALeader, AppendIsOfTheLeader, LogAgreesWithLeader

# 2. The rules for a change. A server that has a change knows that the earlier ones are committed,
# which gives `AtMostOneChangeBehind`.

lemma MembersAreApplied
    forall n in Server: n.applied == zero or n.changes(n.applied)
    forall n in Server: n.members == members_of(n.log[n.applied])
proof MembersAreApplied by every step
    from MembersAreApplied(n), MembersAreCommitted(n), LogEnds

explicit lemma EarlierChangesAreCommitted
    forall n in Server, l, k in Index: l < k and n.changes(l) and n.changes(k) => l <= n.commit
proof EarlierChangesAreCommitted by every step
    from EarlierChangesAreCommitted(n, l, k), MembersAreCommitted(n), LogEnds
proof EarlierChangesAreCommitted by Server.on AppendEntries(s, m)
    from EarlierChangesAreCommitted(n, l, k), EarlierChangesAreSentAsCommitted(m, l, k),
        AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _),
        LogAgreesWithLeader(s, m.term, m.prev_term, m.prev_index, l), EntriesHaveTerms, LogEnds

explicit lemma EarlierChangesAreSentAsCommitted
    forall m in sent AppendEntries, l, k in Index:
        l < k <= m.last_index and is_change(m.term, l) and is_change(m.term, k) =>
            l <= m.leader_commit
proof EarlierChangesAreSentAsCommitted by every step
    from EarlierChangesAreSentAsCommitted(m, l, k), EarlierChangesAreCommitted(_, l, k),
        AppendIsOfTheLeader(m), LeaderHasItsLog

proof AtMostOneChangeBehind by every step
    from AtMostOneChangeBehind(n, i, j), EarlierChangesAreCommitted(n, i, j), LogEnds

explicit lemma ParentIsTheLastChange
    forall t in Term, k in Index: created(t, k) =>
        parent[t][k] < k and (parent[t][k] == zero or is_change(t, parent[t][k])) and
        forall l in Index: is_change(t, l) and l < k => l <= parent[t][k]
proof ParentIsTheLastChange by every step
    from ParentIsTheLastChange(t, k), MembersAreApplied, CandidatesLogIsOlder, LeaderHasItsLog,
        LogEnds

explicit lemma ChangeIsOneStep
    forall t in Term, k in Index:
        created(t, k) => overlap(leader_log[t][parent[t][k]], leader_log[t][k])
proof ChangeIsOneStep by every step
    from ChangeIsOneStep(t, k), ParentIsTheLastChange(t, k), MembersAreApplied,
        CandidatesLogIsOlder, LeaderHasItsLog, LogEnds

# 3. Who decided an election or a commit.

lemma CandidatesLogIsOlder
    forall n in Server, i in Index: n.mode == candidate => not log_has(n, i, n.term)

explicit lemma CandidatesCommitIsOlder
    forall n in Server:
        n.mode == candidate and n.commit != zero => committed[n.commit].term < n.term
proof CandidatesCommitIsOlder by every step
    from CandidatesCommitIsOlder(n), CommitIsOfTheTerm(n)

explicit lemma WonUnderARecentConfig
    forall u in Term: won_under[u] != zero =>
        is_config(committed_entry(won_under[u])) and committed[won_under[u]].term < u
    forall u in Term, l, k in Index:
        won_under[u] < l < k and is_change(u, l) and is_change(u, k) => leader_has(u, k, u)
proof WonUnderARecentConfig by every step
    from WonUnderARecentConfig, LeaderHasItsLog, LogEnds
proof WonUnderARecentConfig by Server.become_leader(n)
    from WonUnderARecentConfig, AtMostOneChangeBehind(n, _, _), AppliedIsCommitted(n),
        CandidatesCommitIsOlder(n), MembersAreCommitted(n), CommitIsOfTheTerm(n), CommittedInOrder

explicit lemma ElectionHadAQuorum
    forall u in Term: elected[u] != none => suffices(elected[u].by, won_under[u])
proof ElectionHadAQuorum by every step
    from ElectionHadAQuorum(u), WonUnderARecentConfig(u)

explicit lemma CommitWasCurrent
    forall j in Index: committed[j] != none => current(committed_under[j], j.prev)
proof CommitWasCurrent by Server.advance_commit(n, i)
    from CommitWasCurrent(j), CommittedInItsTerm(j), CommittedInOrder,
        AtMostOneChangeBehind(n, _, _), AppliedIsCommitted(n), MembersAreCommitted(n),
        CommitIsOfTheTerm(n), LogEnds

explicit lemma CommitHadAQuorum
    forall j in Index: committed[j] != none => suffices(committed[j].by, committed_under[j])
proof CommitHadAQuorum by Server.advance_commit(n, i)
    from CommitHadAQuorum(j), CommitWasCurrent(j), CommittedInItsTerm(j), AppliedIsCommitted(n)
    unfolding current

explicit lemma CommitIsWhole
    forall j, k in Index:
        committed[j] != none and zero < k <= committed[j].index => is_settled(k, committed[j].term)

# 4. A candidate or leader that has the committed entries up to d, and knows of no later commit,
# uses a configuration that is current at d. Two of these are near, so their quorums intersect.

define has_committed(n in Server, j in Index) =
    j == zero or committed[j] != none and log_has(n, j, committed[j].entry.term)

explicit lemma AppliedIsCommitted
    forall n in Server: n.applied == zero or is_config(committed_entry(n.applied))
    forall n in Server: n.members == members_of(committed_entry(n.applied))
proof AppliedIsCommitted
    from MembersAreApplied(n), MembersAreCommitted(n), CommitIsCommitted(n, n.applied),
        CommittedInItsTerm, LogEnds

explicit lemma CreatorHasTheCommitted
    forall d, j in Index: committed[d] != none and j <= d =>
        leader_log[committed[d].entry.term][j] == committed_entry(j)
proof CreatorHasTheCommitted
    from CommittedIsInItsTerm(d), LaterLeadersHaveIt(committed[d].term, d, j),
        LeadersPrefixIsOfALeader(committed[d].term, d, j, committed[d].entry.term),
        CommittedInOrder(j, d), CommittedInItsTerm(j), LogEnds

explicit lemma ServerIsCurrent
    forall n in Server, d in Index:
        n.mode != follower and n.commit <= d and has_committed(n, d) => current(n.applied, d)
proof ServerIsCurrent
    from AtMostOneChangeBehind(n, _, _), AppliedIsCommitted(n), MembersAreCommitted(n),
        CreatorHasTheCommitted(d, _), PrefixIsOfALeader(n, d, _, committed[d].entry.term)
    unfolding current

explicit lemma CurrentAreNear
    forall k, l, d in Index: current(k, d) and current(l, d) and k <= l => near(k, l) and near(l, k)
proof CurrentAreNear
    from CreatorHasTheCommitted(l, _), ParentIsTheLastChange(committed[l].entry.term, l),
        ChangeIsOneStep(committed[l].entry.term, l)
    unfolding current, near

explicit lemma NearOnesMeet
    forall g in Set[Server], k in Index, h in Set[Server], l in Index:
        near(k, l) and suffices(g, k) and suffices(h, l) => exists n in g: n in h
proof NearOnesMeet
    unfolding near

# 5. A candidate that wins has all entries that were committed in earlier terms.

define lacks(n in Server, j in Index) =
    committed[j] != none and committed[j].term < n.term and not has_committed(n, j)

explicit lemma CommitIsNotSkipped
    forall j in Index, u in Term:
        committed[j] != none => not skips(u, committed[j].term, committed[j].index)
proof CommitIsNotSkipped
    from CommitIsWhole(j, committed[j].index), CommittedInItsTerm, LaterLeadersHaveIt,
        LeadersEntryIsOfALeader

explicit lemma VoterHasTheCommit
    forall c, n in Server, j in Index: lacks(c, j) and n in c.votes => n not in committed[j].by
proof VoterHasTheCommit
    from VoterAsksForIt(committed[j].term, c.term, committed[j].index, n, c),
        CommitIsNotSkipped(j, _), VotesWereGiven, CommittedByQuorum, CommittedInItsTerm,
        CommittedIsInItsTerm, PrefixIsOfALeader

explicit lemma WinnerHasTheCommit
    forall c in Server, j in Index: wins(c) => not lacks(c, j)
proof WinnerHasTheCommit
    from ServerIsCurrent(c, j.prev), CommitWasCurrent(j), CurrentAreNear(_, _, j.prev),
        CommitHadAQuorum(j), NearOnesMeet(c.votes, c.applied, committed[j].by, committed_under[j]),
        VoterHasTheCommit(c, _, j), CommitIsCommitted(c, j), CommittedInOrder(j.prev, j)
    induction on j

# 6. A term has one leader, and no leader has skipped an entry that is being committed.

explicit lemma ElectionWasCurrent
    forall t, u in Term: t < u and elected[u] != none and won_under[u] <= horizon(t) =>
        current(won_under[u], horizon(t))
proof ElectionWasCurrent
    from WonUnderARecentConfig(u), WonUnderARecentConfig(u, _, _),
        LaterLeadersHaveIt(u, horizon(t), _), CommittedInOrder(_, horizon(t)), CommittedEntryIsOlder
    unfolding current

explicit lemma CommittedEntryIsOlder
    forall j in Index: committed[j] != none => committed[j].entry.term <= committed[j].term
proof CommittedEntryIsOlder
    from CommittedIsInItsTerm(j), LeadersEntryIsOfALeader

explicit lemma WinnerIsTheFirst
    forall n in Server: wins(n) => elected[n.term] == none
proof WinnerIsTheFirst
    from WinnerHasTheCommit(n, horizon(n.term.prev)), ServerIsCurrent(n, horizon(n.term.prev)),
        ElectionWasCurrent(n.term.prev, n.term), CurrentAreNear, ElectionHadAQuorum(n.term),
        NearOnesMeet(n.votes, n.applied, elected[n.term].by, won_under[n.term]),
        WonUnderARecentConfig(n.term), CandidatesCommitIsOlder(n), CommitIsOfTheTerm(n),
        VotesWereGiven(n, _), ElectedByQuorum(n.term, _), ElectedIsNoCandidate(n.term)

explicit lemma FirstSkipIsNear
    forall n in Server, i in Index, u in Term:
        n.mode == leader and log_has(n, i, n.term) and skips(u, n.term, i) and
        (forall w in Term: w < u => not skips(w, n.term, i)) => near(n.applied, won_under[u])
proof FirstSkipIsNear
    from ServerIsCurrent(n, horizon(n.term)), ElectionWasCurrent(n.term, u), CurrentAreNear,
        CommitIsOfTheTerm(n), LeaderCompleteness(n, horizon(n.term)), WonUnderARecentConfig(u),
        CommitIsNotSkipped(won_under[u], u), CommittedIsInItsTerm(won_under[u]),
        CommittedInItsTerm(won_under[u]), LeadersPrefixIsOfALeader(u, _, i, _), TermsGrow

explicit lemma CommittableIsNotSkipped
    forall n in Server, i in Index, u in Term: may_commit(n, i) => not skips(u, n.term, i)
proof CommittableIsNotSkipped
    from FirstSkipIsNear(n, i, u), ElectionHadAQuorum(u),
        NearOnesMeet(backers(n, i), n.applied, elected[u].by, won_under[u]),
        WinnerWasAsked(n.term, u, i, _), MatchIsAck(n, _), LeaderAcksItself(n, i),
        EntryIsOfALeader(n, i, n.term)
    induction on u

# 7. The argument applies to the steps.

after Server.become_leader(n)
    assert HasWon: old(wins(n))
    assert HasNoRival: old(elected[n.term]) == none
    assert HasAllCommits: forall j in Index:
        is_settled(j, n.term) => entry(n, j) == committed[j].entry
proof HasWon by Server.become_leader(n)
    from AppliedIsCommitted(n)
proof HasNoRival by Server.become_leader(n)
    from WinnerIsTheFirst(n)
proof HasAllCommits by Server.become_leader(n)
    from WinnerHasTheCommit(n, j), CommittedInItsTerm(j), CommittedIsInItsTerm(j),
        LogAgreesWithLeader

after Server.advance_commit(n, i)
    assert MayCommit: old(may_commit(n, i))
    assert LaterLeadersAgree: forall u in Term, k in Index:
        elected[u] != none and n.term <= u and k <= i => entry(n, k) == leader_log[u][k]
    assert EarlierCommitsAgree: forall k in Index:
        old(committed[k]) != none and k <= i => entry(n, k) == old(committed[k].entry)
proof MayCommit by Server.advance_commit(n, i)
    from AppliedIsCommitted(n)
proof LaterLeadersAgree by Server.advance_commit(n, i)
    from CommittableIsNotSkipped(n, i, u), LogAgreesWithLeader, LeaderHasItsLog
proof EarlierCommitsAgree
    from LaterLeadersHaveIt, CommittedIsInItsTerm, CommittedInItsTerm, LeaderWasElected,
        LeaderHasItsLog

# The solver finds the premises of the inherited lemmas by itself, but for these it takes long.

proof LogEnds by Server.on AppendEntries(s, m)
    from LogEnds, AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _)
proof EntryIsOfALeader by Server.on AppendEntries(s, m)
    from EntryIsOfALeader(n, i, t), AppendIsOfTheLeader(m, i), LeadersEntryIsOfALeader(m.term, i, t)
proof PrefixIsOfALeader by every step
    from PrefixIsOfALeader, EntryIsOfALeader, LeaderHasItsLog, LogEnds
proof PrefixIsOfALeader by Server.on AppendEntries(s, m)
    from PrefixIsOfALeader(n, i, j, t), AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _),
        LeadersPrefixIsOfALeader(m.term, i, j, t),
        LogAgreesWithLeader(s, m.term, m.prev_term, m.prev_index, j), EntriesHaveTerms, LogEnds
proof LeadersPrefixIsOfALeader by every step
    from LeadersPrefixIsOfALeader, LeadersEntryIsOfALeader, PrefixIsOfALeader, EntryIsOfALeader,
        LeaderHasItsLog, LogEnds
proof LaterLeadersHaveIt by Server.advance_commit
    from LaterLeadersHaveIt(u, j, k), CommittedInOrder(k, j), LogEnds
proof CommitIsCommitted by Server.on AppendEntries(s, m)
    from CommitIsCommitted(n, i), CommitIsInLaterLeaders(s, _, m.term),
        CommitIsInLaterLeaders(m, i), AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _),
        LogAgreesWithLeader(s, m.term, _, _, i), EntriesHaveTerms, LogEnds
proof AckedIsInLog by Server.on AppendEntries(s, m)
    from AckedIsInLog(n, _), AckIsOfTheTerm, CommitIsInLaterLeaders(s, i, m.term),
        AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, _), LogAgreesWithLeader(s, m.term, _, _, i),
        EntriesHaveTerms, LogEnds
proof MembersAreCommitted by every step
    from MembersAreCommitted(n), CommitIsCommitted, HeartbeatIsInLog, LogEnds
proof MembersAreCommitted by Server.on AppendEntries(s, m)
    from MembersAreCommitted(n), AppendIsOfTheLeader(m), AppendIsOfTheLeader(m, m.last_index),
        EntriesHaveTerms, LogEnds

# 8. The properties. The others have the proofs of raft.spec.

proof CommittedIsNeverLost
    from AckedIsKept(committed[i].term, committed[i].index, _), CommitIsNotSkipped(i, _),
        CommittedByQuorum, CommittedInItsTerm, CommittedIsInItsTerm, PrefixIsOfALeader

# --- instances ------------------------------------------------------------------------------------

# A single member needs no messages to commit, so short runs include two changes.
instance one_and_one
    Server = 2
    first = {s0}
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 1
    messages <= 3
    check without lemmas
    expect states 181809
    expect unreachable RestartedServerVotes
    expect unreachable SuffixIsTruncated
    expect unreachable HeartbeatCommits

instance three_members
    Server = 3
    first = {s0, s1, s2}
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    check without lemmas
    expect states 2916081
    expect unreachable ServerIsAdded
