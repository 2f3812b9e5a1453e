# Raft with single-server membership changes.
#
# Section 4.1 of Ongaro's dissertation. If two configurations differ by one server, any majority of
# one intersects any majority of the other, so "it is safe to switch to the new configuration
# directly". A server "always uses the latest configuration in its log, regardless of whether the
# entry is committed". It handles messages from members and from others (section 4.2).
#
# This includes the correction of 2015 (Ongaro, "bug in single-server membership changes",
# raft-dev): a leader must commit an entry of its own term before it appends a configuration.

spec RaftMembership extends raft
    without escaped, committable, AckedIsKept, VoterAsksForIt, LaterLeaderHasIt, UpToDateHasIt,
        SenderHasIt, ElectionIsKnown, WinnerIsTheFirst, WinnerHasIt, QuorumOfACommitStays,
        QuorumHasTheCommit, WinnerHasTheCommit, WinnerHasCommitted, CommittableIsAcked,
        CommittableIsInLaterLeaders, CommittableAgrees, CommitIsInLog

constant first: Set[Server]                     # the initial configuration
assume first != {}

# An entry has either a command or a configuration.
replace record Entry(term: Term, value: Value?, members: Set[Server]?)

role Server
    define changes(i in Index) = log[i] != none and log[i].members != none
    define last_change(i in Index) = max j in Index where j == zero or j <= i and changes(j)
    define members_at(i in Index) =
        if last_change(i) == zero then first else the log[last_change(i)].members
    define members = members_at(last)
    define decide(group in Set[Server]) =
        size(group intersect members) + size(group intersect members) > size(members)

    define command(v in Value) = Entry(term, v, none)
    define removed = self not in members

    replace action become_leader
        require mode == candidate and decide(votes)
        mode := leader
        votes := {}
        before := [s in Server -> if s in members then last else zero]
        matched := [s in Server -> zero]

    replace action client_request(v in Value)
        require mode == leader
        last := last.next
        log[last] := command(v)

    # Add the server, or remove it. "When a leader receives a request to add or remove a server from
    # its current configuration, it appends the new configuration as an entry in its log".
    action change_membership(s in Server)
        require mode == leader
        require last_change(last) <= commit     # the previous change is committed
        require term_at(commit) == term         # the correction of 2015
        let new = if s in members then members minus {s} else members union {s}
        require new != {}
        last := last.next
        log[last] := Entry(term, none, new)

    # A leader that is not a member does not count itself, and "steps down once the new
    # configuration is committed" (section 4.2.2).
    replace action advance_commit(n in Index)
        require mode == leader and commit < n
        require has(n, term)
        require decide({s in Server | s == self or matched[s] >= n})
        commit := n
        if removed and last_change(last) <= n
            follow()

# --- properties -----------------------------------------------------------------------------------

# All servers that took part in a commit keep the entry.
replace invariant CommittedIsNeverLost
    forall i in Index: committed[i] != none =>
        forall n in committed[i].by: n.log[i] == committed[i].entry

# Successive configurations differ by one server.
invariant OneStepAtATime
    forall n in Server, i in Index: n.changes(i) =>
        size(n.members_at(i) minus n.members_at(i.prev)) +
            size(n.members_at(i.prev) minus n.members_at(i)) == 1

invariant MembersAreNotEmpty
    forall n in Server: n.members != {}

invariant CommitIsInTheLog
    forall n in Server: n.commit <= n.last

step RemovedLeaderStepsDown
    forall n in Server:
        old(n.commit) < n.commit and n.mode == leader =>
            not n.removed or n.commit < n.last_change(n.last)

reachable ServerIsAdded
    exists n in Server: n not in first and n.mode == leader

reachable LeaderRemovesItself
    exists n in Server: n.mode == leader and n not in n.members

reachable ChangeIsCommitted
    exists n in Server, i in Index: n.changes(i) and i <= n.commit

# --- ghost state ----------------------------------------------------------------------------------

replace record Election(leader: Server, by: Set[Server])
replace record Commit(entry: Entry, term: Term, index: Index, by: Set[Server])

replace after Server.become_leader(n)
    elected[n.term] := Election(n, old(n.votes))
    leader_log[n.term] := [i in Index -> entry(n, i)]
    leader_last[n.term] := n.last

replace after Server.advance_commit(n, i)
    let by = {s in Server | s == n or old(n.matched[s]) >= i}
    committed := [j in Index ->
        if j == zero or i < j then committed[j]
        else if committed[j] == none then Commit(the n.log[j], n.term, i, by)
        else if n.term < committed[j].term then Commit(committed[j].entry, n.term, i, by)
        else committed[j]]

# --- proof ----------------------------------------------------------------------------------------
#
# docs/membership.md explains the argument. The lemmas of raft.spec about votes, logs, messages and
# committed entries are inherited. Those that need any two quorums to intersect are replaced.

private proof

# Configurations. An entry stands for its configuration, and `none`, at index zero, for the first.
# raft_joint_consensus.spec replaces the last four definitions.

define is_config(e in Entry?) = e != none and e.members != none
define members_of(e in Entry?) = if is_config(e) then the e.members else first
define distance(e in Entry?, f in Entry?) =
    size(members_of(e) minus members_of(f)) + size(members_of(f) minus members_of(e))

define suffices(group in Set[Server], e in Entry?) =
    2 * size(group intersect members_of(e)) > size(members_of(e))
define is_a_step(e in Entry?, f in Entry?) = distance(e, f) == 1
define overlap(e in Entry?, f in Entry?) = distance(e, f) <= 1

# A condition for a change at k, in a log that has nothing committed after d.
define in_time(t in Term, d in Index, k in Index) = term_in(t, d) == term_in(t, k)

# The log of a server.

define last_term(n in Server) = if entry(n, n.last) == none then zero else entry(n, n.last).term
define in_force(n in Server) = max k in Index where k == zero or is_config(entry(n, k))
define config(n in Server) = leader_log[last_term(n)][in_force(n)]

define wins(n in Server) = n.mode == candidate and suffices(n.votes, config(n))
define holders(n in Server, i in Index) = {s in Server | s == n or n.matched[s] >= i}
define committable(n in Server, i in Index) =
    n.mode == leader and log_has(n, i, n.term) and suffices(holders(n, i), config(n))

# The log of the leader of a term.

define term_in(t in Term, i in Index) =
    if leader_log[t][i] == none then zero else leader_log[t][i].term
define is_change(t in Term, k in Index) = is_config(leader_log[t][k])
define created(t in Term, k in Index) = is_change(t, k) and leader_has(t, k, t)

# The last configuration up to d, and whether two logs are the same up to d.
define base(t in Term, d in Index) = max k in Index where k == zero or k <= d and is_change(t, k)
define alike(t in Term, u in Term, d in Index) =
    d == zero or leader_log[t][d] != none and leader_has(u, d, leader_log[t][d].term)

# The configuration at k is the last one up to d, or the first one after d.
define current(t in Term, k in Index, d in Index) =
    (k == zero or is_change(t, k)) and (d < k => in_time(t, d, k)) and
    forall l in Index: is_change(t, l) and l != k => (l <= d <=> l < k)
define near(t in Term, k in Index, u in Term, l in Index) =
    overlap(leader_log[t][k], leader_log[u][l])
folded current, near

# What the leaders of the terms up to t have committed.
define settled(i in Index, t in Term) = committed[i] != none and committed[i].term <= t
define horizon(t in Term) = max d in Index where d == zero or settled(d, t)

# The leader of u was elected without the entry that the leader of t created at i.
define skips(u in Term, t in Term, i in Index) =
    t < u and elected[u] != none and not leader_has(u, i, t)
define overruled(t in Term, i in Index, u in Term) = exists w in Term: w <= u and skips(w, t, i)

# The index of the configuration that decided an election, or a commit, and that a change replaced.
ghost won_under: Map[Term, Index] = [t in Term -> zero]
ghost committed_under: Map[Index, Index] = [i in Index -> zero]
ghost parent: Map[Term, Map[Index, Index]] = [t in Term -> [k in Index -> zero]]

after Server.become_leader(n)
    won_under[n.term] := in_force(n)

after Server.change_membership
    leader_log[self.term][self.last] := self.log[self.last]
    leader_last[self.term] := self.last
    acked[self.term][self] := self.last
    parent[self.term][self.last] := old(in_force(self))

after Server.advance_commit(n, i)
    let k = in_force(n)
    committed_under := [j in Index ->
        if zero < j <= i and not old(settled(j, n.term)) then k else committed_under[j]]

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
        EntriesHaveTerms, LogEnds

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

# 2. The rules for a change.

explicit lemma ParentIsTheLastChange
    forall t in Term, k in Index: created(t, k) =>
        parent[t][k] < k and (parent[t][k] == zero or is_change(t, parent[t][k])) and
        forall l in Index: is_change(t, l) and l < k => l <= parent[t][k]
proof ParentIsTheLastChange by every step
    from ParentIsTheLastChange(t, k), CandidatesLogIsOlder, LeaderHasItsLog, LogEnds

explicit lemma ChangeIsOneStep
    forall t in Term, k in Index:
        created(t, k) => is_a_step(leader_log[t][parent[t][k]], leader_log[t][k])
proof ChangeIsOneStep by every step
    from ChangeIsOneStep(t, k), ParentIsTheLastChange(t, k), CandidatesLogIsOlder, LeaderHasItsLog,
        LogEnds

explicit lemma ChangeIsNotEmpty
    forall t in Term, k in Index: created(t, k) => members_of(leader_log[t][k]) != {}
proof ChangeIsNotEmpty by every step
    from ChangeIsNotEmpty(t, k), CandidatesLogIsOlder

explicit lemma ParentIsCommitted
    forall t in Term, k in Index: created(t, k) and parent[t][k] != zero => settled(parent[t][k], t)
proof ParentIsCommitted by every step
    from ParentIsCommitted(t, k), CandidatesLogIsOlder, CommitIsOfTheTerm, CommittedInOrder, LogEnds

# The correction of 2015.
explicit lemma OwnEntryIsCommitted
    forall t in Term, k in Index:
        created(t, k) => exists i in Index: leader_has(t, i, t) and settled(i, t)
proof OwnEntryIsCommitted by every step
    from OwnEntryIsCommitted(t, k), CandidatesLogIsOlder, CandidateVotesForItself,
        CommitIsOfTheTerm, LeaderHasItsLog, LogEnds

# 3. Who decided an election or a commit.

lemma CandidatesLogIsOlder
    forall n in Server, i in Index: n.mode == candidate => not log_has(n, i, n.term)

explicit lemma WonUnderItsLastConfig
    forall u in Term: won_under[u] != zero =>
        is_change(u, won_under[u]) and term_in(u, won_under[u]) < u
    forall u in Term, k in Index: is_change(u, k) and term_in(u, k) < u => k <= won_under[u]
proof WonUnderItsLastConfig by every step
    from WonUnderItsLastConfig, CandidatesLogIsOlder, EntryIsOfALeader, LeaderHasItsLog, LogEnds

explicit lemma ElectionHadAQuorum
    forall u in Term: elected[u] != none => suffices(elected[u].by, leader_log[u][won_under[u]])
proof ElectionHadAQuorum by Server.become_leader(n)
    from ElectionHadAQuorum(u), LogIsOfItsLastTerm(n, in_force(n)), LogEnds
proof ElectionHadAQuorum by every step
    from ElectionHadAQuorum(u), WonUnderItsLastConfig(u), LeaderHasItsLog, LogEnds

explicit lemma LeadersLastTerm
    forall n in Server, i in Index: log_has(n, i, n.term) => last_term(n) == n.term
proof LeadersLastTerm
    from TermsGrow, EntryIsOfALeader, LogEnds

explicit lemma CommitWasCurrent
    forall j in Index:
        committed[j] != none => current(committed[j].term, committed_under[j], j.prev)
proof CommitWasCurrent by every step
    from CommitWasCurrent(j), CommittedIsInItsTerm, CommittedInItsTerm, LeaderHasItsLog, LogEnds
proof CommitWasCurrent by Server.advance_commit(n, i)
    from CommitWasCurrent(j), LatestIsCurrent(n.term, in_force(n), j.prev), LeadersEntryIsOfALeader,
        CommittedInItsTerm, LeaderHasItsLog

explicit lemma CommitHadAQuorum
    forall j in Index: committed[j] != none =>
        suffices(committed[j].by, leader_log[committed[j].term][committed_under[j]])
proof CommitHadAQuorum by Server.advance_commit(n, i)
    from CommitHadAQuorum(j), LeadersLastTerm(n, i)
proof CommitHadAQuorum by every step
    from CommitHadAQuorum(j), CommitWasCurrent(j), CommittedInItsTerm, CommittedIsInItsTerm,
        LeaderHasItsLog, LogEnds
    unfolding current

explicit lemma CommitIsWhole
    forall j, k in Index:
        committed[j] != none and zero < k <= committed[j].index => settled(k, committed[j].term)

# 4. A log with nothing committed after d uses a configuration that is current at d. Two logs that
# are alike up to d then use configurations that are near, so their quorums intersect.

explicit lemma LatestIsCurrent
    forall t in Term, k, d in Index:
        (k == zero or is_change(t, k)) and
        (forall l in Index: is_change(t, l) and l <= d => l <= k) and
        (d < k => not settled(d.next, term_in(t, k))) => current(t, k, d)
proof LatestIsCurrent
    from ParentIsTheLastChange(term_in(t, k), k), ParentIsCommitted(term_in(t, k), k),
        OwnEntryIsCommitted(term_in(t, k), k), CommittedInOrder, LeadersEntryIsOfALeader,
        LeadersPrefixIsOfALeader, TermsGrow, LogEnds
    unfolding current

explicit lemma CurrentIsBaseOrNext
    forall t in Term, k, d in Index: current(t, k, d) =>
        if k <= d then k == base(t, d) else is_a_step(leader_log[t][base(t, d)], leader_log[t][k])
proof CurrentIsBaseOrNext
    from ParentIsTheLastChange(term_in(t, k), k), ChangeIsOneStep(term_in(t, k), k),
        LeadersEntryIsOfALeader, LeadersPrefixIsOfALeader
    unfolding current

explicit lemma OneBase
    forall t, u in Term, d in Index:
        alike(t, u, d) => leader_log[t][base(t, d)] == leader_log[u][base(u, d)]
proof OneBase
    from LeadersAgree, LogEnds

# This is what the correction of 2015 is for: the next change is that of the leader that created d.
explicit lemma OneNextChange
    forall t, u in Term, k, l, d in Index:
        alike(t, u, d) and current(t, k, d) and current(u, l, d) and d < k and d < l =>
            leader_log[t][k] == leader_log[u][l]
proof OneNextChange
    from LeadersPrefixIsOfALeader, EntriesHaveTerms, LogEnds
    unfolding current

explicit lemma CurrentAreNear
    forall t, u in Term, k, l, d in Index:
        alike(t, u, d) and current(t, k, d) and current(u, l, d) => near(t, k, u, l)
proof CurrentAreNear
    from CurrentIsBaseOrNext(t, k, d), CurrentIsBaseOrNext(u, l, d), OneBase(t, u, d),
        OneNextChange(t, u, k, l, d)
    unfolding near

explicit lemma NearOnesMeet
    forall g in Set[Server], t in Term, k in Index, h in Set[Server], u in Term, l in Index:
        near(t, k, u, l) and suffices(g, leader_log[t][k]) and suffices(h, leader_log[u][l]) =>
            exists n in g: n in h
proof NearOnesMeet
    unfolding near

explicit lemma LogIsOfItsLastTerm
    forall n in Server, i in Index: i <= n.last => entry(n, i) == leader_log[last_term(n)][i]
proof LogIsOfItsLastTerm
    from PrefixIsOfALeader, LogEnds

explicit lemma ServerIsCurrent
    forall n in Server, d in Index:
        d <= n.last and (d < n.last => not settled(d.next, last_term(n))) =>
            current(last_term(n), in_force(n), d)
proof ServerIsCurrent
    from LatestIsCurrent(last_term(n), in_force(n), d), LogIsOfItsLastTerm(n, _), LogEnds,
        LeadersEntryIsOfALeader

# 5. A candidate that wins has all entries that were committed in earlier terms. At the first one
# that it lacks, its configuration is near that of the commit, so one of its voters took part.

define has_committed(n in Server, j in Index) =
    j == zero or committed[j] != none and log_has(n, j, committed[j].entry.term)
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

explicit lemma FirstLackIsNear
    forall c in Server, j in Index: lacks(c, j) and not lacks(c, j.prev) =>
        near(last_term(c), in_force(c), committed[j].term, committed_under[j])
proof FirstLackIsNear
    from ServerIsCurrent(c, j.prev), CommitWasCurrent(j),
        CurrentAreNear(last_term(c), committed[j].term, in_force(c), committed_under[j], j.prev),
        LogIsOfItsLastTerm(c, j), LogIsOfItsLastTerm(c, j.prev),
        LaterLeadersHaveIt(last_term(c), j, j), LaterLeadersHaveIt(committed[j].term, j, j.prev),
        CommittedInOrder(j.prev, j), CommittedInItsTerm(j), CommittedIsInItsTerm(j),
        EntryIsOfALeader(c, c.last, last_term(c)), LogEnds

explicit lemma WinnerHasTheCommit
    forall c in Server, j in Index: wins(c) => not lacks(c, j)
proof WinnerHasTheCommit
    from FirstLackIsNear(c, j), CommitHadAQuorum(j),
        NearOnesMeet(c.votes, last_term(c), in_force(c),
            committed[j].by, committed[j].term, committed_under[j]),
        VoterHasTheCommit(c, _, j)
    induction on j

# 6. Take a server and the leader of a term after t. If both have what was committed up to t, and
# use configurations of that time, these are near. So a term has one leader, and no leader has
# skipped an entry that is being committed: the first to do so had a voter that acknowledged it.

explicit lemma CommittedEntryIsOlder
    forall j in Index: committed[j] != none => committed[j].entry.term <= committed[j].term
proof CommittedEntryIsOlder
    from CommittedIsInItsTerm(j), LeadersEntryIsOfALeader

explicit lemma ElectionWasCurrent
    forall t, u in Term: t < u and elected[u] != none and term_in(u, won_under[u]) <= t =>
        current(u, won_under[u], horizon(t))
proof ElectionWasCurrent
    from LatestIsCurrent(u, won_under[u], horizon(t)), WonUnderItsLastConfig(u),
        WonUnderItsLastConfig(u, _), LaterLeadersHaveIt(u, horizon(t), _),
        CommittedInOrder(_, horizon(t)), CommittedEntryIsOlder, LogEnds

explicit lemma LeaderIsNear
    forall n in Server, t, u in Term:
        last_term(n) <= t and has_committed(n, horizon(t)) and
        t < u and elected[u] != none and term_in(u, won_under[u]) <= t =>
            near(last_term(n), in_force(n), u, won_under[u])
proof LeaderIsNear
    from ServerIsCurrent(n, horizon(t)), ElectionWasCurrent(t, u),
        CurrentAreNear(last_term(n), u, in_force(n), won_under[u], horizon(t)),
        LogIsOfItsLastTerm(n, horizon(t)), LaterLeadersHaveIt(u, horizon(t), horizon(t)), LogEnds

explicit lemma WinnerIsTheFirst
    forall n in Server: wins(n) => elected[n.term] == none
proof WinnerIsTheFirst
    from WinnerHasTheCommit(n, horizon(n.term.prev)), LeaderIsNear(n, n.term.prev, n.term),
        ElectionHadAQuorum(n.term),
        NearOnesMeet(n.votes, last_term(n), in_force(n),
            elected[n.term].by, n.term, won_under[n.term]),
        WonUnderItsLastConfig(n.term), CandidatesLogIsOlder(n, n.last),
        EntryIsOfALeader(n, n.last, last_term(n)), VotesWereGiven(n, _), ElectedByQuorum(n.term, _),
        ElectedIsNoCandidate(n.term), LogEnds

explicit lemma FirstSkipIsNear
    forall n in Server, i in Index, u in Term:
        n.mode == leader and log_has(n, i, n.term) and skips(u, n.term, i) and
        (forall w in Term: w < u => not skips(w, n.term, i)) =>
            near(last_term(n), in_force(n), u, won_under[u])
proof FirstSkipIsNear
    from LeaderIsNear(n, n.term, u), LeaderWasElected(n), LeaderHasItsLog,
        LaterLeadersHaveIt(n.term, horizon(n.term), horizon(n.term)),
        EntryIsOfALeader(n, n.last, last_term(n)), WonUnderItsLastConfig(u),
        LeadersEntryIsOfALeader(u, won_under[u], term_in(u, won_under[u])),
        LeadersPrefixIsOfALeader(u, won_under[u], i, term_in(u, won_under[u])), TermsGrow, LogEnds

explicit lemma CommittableIsNotSkipped
    forall n in Server, i in Index, u in Term: committable(n, i) => not skips(u, n.term, i)
proof CommittableIsNotSkipped
    from FirstSkipIsNear(n, i, u), ElectionHadAQuorum(u),
        NearOnesMeet(holders(n, i), last_term(n), in_force(n), elected[u].by, u, won_under[u]),
        WinnerWasAsked(n.term, u, i, _), MatchIsAck(n, _), LeaderAcksItself(n, i),
        EntryIsOfALeader(n, i, n.term)
    induction on u

# 7. The argument applies to the steps.

explicit lemma UsesItsLastConfig
    forall n in Server: n.members == members_of(config(n))
proof UsesItsLastConfig
    from LogIsOfItsLastTerm(n, _), LogEnds

after Server.become_leader(n)
    assert HasWon: old(wins(n))
    assert HasNoRival: old(elected[n.term]) == none
    assert HasAllCommits: forall j in Index: settled(j, n.term) => entry(n, j) == committed[j].entry
proof HasWon by Server.become_leader(n)
    from UsesItsLastConfig(n)
proof HasNoRival by Server.become_leader(n)
    from WinnerIsTheFirst(n)
proof HasAllCommits by Server.become_leader(n)
    from WinnerHasTheCommit(n, j), CommittedInItsTerm(j), CommittedIsInItsTerm(j),
        LogAgreesWithLeader

after Server.advance_commit(n, i)
    assert MayCommit: old(committable(n, i))
    assert LaterLeadersAgree: forall u in Term, k in Index:
        elected[u] != none and n.term <= u and k <= i => entry(n, k) == leader_log[u][k]
    assert EarlierCommitsAgree: forall k in Index:
        old(committed[k]) != none and k <= i => entry(n, k) == old(committed[k].entry)
proof MayCommit by Server.advance_commit(n, i)
    from UsesItsLastConfig(n)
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

# 8. The properties. The others have the proofs of raft.spec.

proof CommitIsInTheLog
    from CommitIsCommitted, LogEnds
proof CommittedIsNeverLost
    from AckedIsKept(committed[i].term, committed[i].index, _), CommitIsNotSkipped(i, _),
        CommittedByQuorum, CommittedInItsTerm, CommittedIsInItsTerm, PrefixIsOfALeader
proof MembersAreNotEmpty
    from UsesItsLastConfig(n), ChangeIsNotEmpty, LeadersEntryIsOfALeader, LeadersPrefixIsOfALeader
proof OneStepAtATime
    from ChangeIsOneStep(n.term_at(i), i), ParentIsTheLastChange(n.term_at(i), i),
        PrefixIsOfALeader(n, i, _, n.term_at(i)), LogEnds

# --- instances ------------------------------------------------------------------------------------

# Two members, and a server that may join.
instance two_and_one
    Server = 3
    first = {s0, s1}
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 1
    messages <= 6
    check without lemmas
    expect states 38252
    expect unreachable SuffixIsTruncated
    expect unreachable RestartedServerVotes

instance three_members
    Server = 3
    first = {s0, s1, s2}
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 0
    messages <= 8
    check without lemmas
    expect states 1109659
    expect unreachable RestartedServerVotes
    expect unreachable ServerIsAdded

# With an even number of servers, two majorities of different configurations most easily miss.
instance four_members
    Server = 4
    first = {s0, s1, s2, s3}
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 0
    messages <= 7
    check without lemmas
    expect states 129245
    expect unreachable EntryOfALaterTermIsCommitted
    expect unreachable SuffixIsTruncated
    expect unreachable RestartedServerVotes
    expect unreachable ServerIsAdded
    expect unreachable ChangeIsCommitted

# No limit on messages, timeouts or crashes.
instance five_servers
    Server = 5
    first = {s0, s1}
    Value = 1
    Term = 2
    Index = 3
    engine reduced
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, OneStepAtATime,
        MembersAreNotEmpty, CommitIsInTheLog, RemovedLeaderStepsDown, ChangeIsCommitted
