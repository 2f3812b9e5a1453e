# Raft with single-server membership changes.
#
# Section 4.1 of Ongaro's dissertation. If two configurations differ by one server, any majority of
# one intersects any majority of the other, so "it is safe to switch to the new configuration
# directly". A server "always uses the latest configuration in its log, regardless of whether the
# entry is committed". It handles messages from members and from others (section 4.2).
#
# This includes the correction of 2015 (Ongaro, "bug in single-server membership changes",
# raft-dev): a leader must commit an entry of its own term before it appends a configuration.

spec RaftMembership extends raft without proof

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
    leader_log[n.term] := n.log
    leader_last[n.term] := n.last

replace after Server.advance_commit(n, i)
    let by = {s in Server | s == n or old(n.matched[s]) >= i}
    committed := [j in Index ->
        if j == zero or i < j then committed[j]
        else if committed[j] == none then Commit(the n.log[j], n.term, i, by)
        else if n.term < committed[j].term then Commit(committed[j].entry, n.term, i, by)
        else committed[j]]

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
