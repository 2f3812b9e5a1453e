# Raft with arbitrary membership changes, by joint consensus.
#
# Section 4.3 of Ongaro's dissertation (section 6 of the paper). A change takes two log entries. The
# first names both the new `members` and the old ones, `leaving`. Under it, a group can elect or
# commit only if it has most of each set, so the two sets cannot decide independently. The second
# entry names only the new members. The leader appends it after the first one is committed.
#
# This spec redefines what a configuration is, who decides under it, and how the next one follows.
# The rest is raft_membership.spec.

spec RaftJointConsensus extends raft_membership
    with proof without distance, OwnEntryIsCommitted, OneNextChange

# `leaving` is the old configuration during joint consensus, and none otherwise.
replace record Entry(term: Term, value: Value?, members: Set[Server]?, leaving: Set[Server]?)

role Server
    define leaving = if last_change(last) == zero then none else log[last_change(last)].leaving
    define most_of(group in Set[Server], of in Set[Server]) =
        size(group intersect of) + size(group intersect of) > size(of)

    replace define decide(group in Set[Server]) =
        most_of(group, members) and (leaving == none or most_of(group, the leaving))

    replace define command(v in Value) = Entry(term, v, none, none)

    # A leader outside the new members stays until the second entry is committed.
    replace define removed = self not in members and leaving == none

    # The first entry of a change starts the joint phase. `new` may be any set that is not empty,
    # and the present members become `leaving`.
    replace action change_membership(new in Set[Server])
        require mode == leader
        require last_change(last) <= commit and leaving == none     # no change is in progress
        require new != {}
        last := last.next
        log[last] := Entry(term, none, new, members)

    # The second entry drops `leaving`. It waits until the first is committed: from then on, the old
    # members alone can no longer elect a leader.
    action leave_joint_consensus
        require mode == leader and leaving != none
        require last_change(last) <= commit
        last := last.next
        log[last] := Entry(term, none, members, none)

# --- properties -----------------------------------------------------------------------------------

# During joint consensus, a commit needs a majority of the old members, too.
step CommitHasAnOldMajority
    forall n in Server, i in Index:
        old(n.commit) < n.commit and old(committed[i]) != committed[i] and n.leaving != none =>
            2 * size(committed[i].by intersect the n.leaving) > size(the n.leaving)

# Between two configurations, there is a joint one.
replace invariant OneStepAtATime
    forall n in Server, i in Index: n.changes(i) =>
        if n.log[i].leaving == none
        then n.members_at(i) == n.members_at(i.prev) and
            n.last_change(i.prev) != zero and n.log[n.last_change(i.prev)].leaving != none
        else n.log[i].leaving == n.members_at(i.prev)

reachable NewConfigurationDecidesAlone
    exists n in Server:
        n.members != first and n.leaving == none and n.last_change(n.last) <= n.commit

# --- proof ----------------------------------------------------------------------------------------
#
# The proof of raft_membership.spec, with another reason why quorums intersect: each configuration
# that can follow a committed one needs a majority of its members. So there may be several next
# changes, and a leader need not commit an entry of its own term first.

private proof

define is_joint(e in Entry?) = is_config(e) and e.leaving != none

# A configuration that is not joint has two equal halves.
define old_half(e in Entry?) = if is_joint(e) then the e.leaving else members_of(e)

replace define suffices(group in Set[Server], e in Entry?) =
    2 * size(group intersect members_of(e)) > size(members_of(e)) and
    2 * size(group intersect old_half(e)) > size(old_half(e))
replace define is_a_step(e in Entry?, f in Entry?) =
    old_half(f) == members_of(e) and (is_joint(e) or is_joint(f))
replace define overlap(e in Entry?, f in Entry?) =
    old_half(e) == old_half(f) or old_half(e) == members_of(f) or members_of(e) == old_half(f)
replace define in_time(t in Term, d in Index, k in Index) = true

after Server.leave_joint_consensus(n)
    leader_log[n.term][n.last] := n.log[n.last]
    leader_last[n.term] := n.last
    acked[n.term][n] := n.last
    parent[n.term][n.last] := old(in_force(n))

replace explicit lemma UsesItsLastConfig
    forall n in Server: n.members == members_of(config(n))
    forall n in Server: n.leaving == (if is_joint(config(n)) then config(n).leaving else none)

proof ChangeIsNotEmpty by Server.leave_joint_consensus(n)
    from ChangeIsNotEmpty(t, k), MembersAreNotEmpty(n), LogEnds
proof LatestIsCurrent
    from ParentIsTheLastChange(term_in(t, k), k), ParentIsCommitted(term_in(t, k), k),
        CommittedInOrder, LeadersEntryIsOfALeader, LeadersPrefixIsOfALeader, LogEnds
    unfolding current
proof CurrentAreNear
    from CurrentIsBaseOrNext(t, k, d), CurrentIsBaseOrNext(u, l, d), OneBase(t, u, d)
    unfolding near

# --- instances ------------------------------------------------------------------------------------

# The cluster starts with two of the three servers, and can change to any configuration.
instance two_and_one
    Server = 3
    first = {s0, s1}
    Value = 1
    Term = 3
    Index = 3
    timeouts <= 2
    crashes <= 1
    messages <= 5
    check without lemmas
    expect states 74822
    expect unreachable SuffixIsTruncated
    expect unreachable RestartedServerVotes

# Enough indices for two successive changes, or for replacing all servers.
instance one_and_two
    Server = 3
    first = {s0}
    Value = 1
    Term = 2
    Index = 5
    timeouts <= 1
    crashes <= 0
    messages <= 4
    check without lemmas
    expect states 2363536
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
        MembersAreNotEmpty, CommitIsInTheLog, RemovedLeaderStepsDown, NewConfigurationDecidesAlone

# The situations that the other instances are too small for.
instance witnesses
    Server = 3
    first = {s0, s1, s2}
    Value = 1
    Term = 3
    Index = 2
    engine reduced
    allow unchecked errors
    check SuffixIsTruncated, RestartedServerVotes
