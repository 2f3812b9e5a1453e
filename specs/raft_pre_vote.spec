# Raft with pre-votes: a server that was disconnected does not force the others into new terms.
#
# Section 9.6 of Ongaro's dissertation. A timeout starts a poll, PreVote, which changes no term and
# no vote. A server agrees only if it has lost contact with the leader too, and if the sender's log
# would pass the check of a real vote. `start_election` needs a majority in `willing`, so a server
# that is cut off stays in its term.
#
# Everything else is as in Raft, with all its properties and their proofs.

spec RaftPreVote extends raft

# `term` is the sender's present term; it has not started the next one yet.
message PreVote(term: Term, last_index: Index, last_term: Term) from Server
message PreVoteGranted(term: Term) from Server to Server

role Server
    volatile hears: Bool = false                # whether it hears from a leader
    volatile willing: Set[Server] = {}          # the servers that would vote for it

    replace procedure follow
        mode := follower
        votes := {}
        before := [s in Server -> zero]
        matched := [s in Server -> zero]
        willing := {}
        hears := true

    # A message with a higher term need not come from a leader.
    replace procedure observe(t in Term)
        if t > term
            term := t
            voted_for := none
            follow()
            hears := false

    # An election timeout now starts a pre-vote.
    timeout ask_first
        require mode != leader
        hears := false
        willing := {self}
        send PreVote(term, last, term_at(last))

    on PreVote(m)
        require not hears and mode != leader
        require m.from != self and m.term >= term
        require m.last_term > term_at(last) or m.last_term == term_at(last) and m.last_index >= last
        send PreVoteGranted(m.term) to m.from

    on PreVoteGranted(m)
        require m.term == term
        willing := willing union {m.from}

    replace action start_election
        require mode != leader
        require exists q in Majority: q subset willing
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        willing := {}
        send RequestVote(term, last, term_at(last))

# --- properties -----------------------------------------------------------------------------------

# Before a server starts an election, a majority has agreed to vote for it, in the term before.
invariant NewTermIsAgreed
    forall m in sent RequestVote: m.term > zero
    forall m in sent RequestVote, t in Term:
        t < m.term and (forall u in Term: u <= t or m.term <= u) =>
            exists q in Majority: forall n in q:
                n == m.from or sent PreVoteGranted(t) from n to m.from

# A server that leads or hears from a leader does not agree, nor does one whose log is ahead.
step PreVotesAreJustified
    forall n, c in Server, t in Term:
        sent PreVoteGranted(t) from n to c and not old(sent PreVoteGranted(t) from n to c) =>
            not old(n.hears) and n.mode != leader and n.term <= t and
            exists m in sent PreVote: m.from == c and m.term == t and
                (m.last_term > n.term_at(n.last) or
                    m.last_term == n.term_at(n.last) and m.last_index >= n.last)

reachable LeaderIsHeard
    exists n in Server: n.hears

reachable NextTermAfterALeader
    exists m in sent AppendEntries, n in Server: n.term > m.term and n.mode == candidate

lemma WillingIsGranted
    forall n, c in Server: n in c.willing => n == c or sent PreVoteGranted(c.term) from n to c

# A server starts an election because of grants that it has received itself.
proof NewTermIsAgreed by Server.start_election
    from NewTermIsAgreed, WillingIsGranted

# --- instances ------------------------------------------------------------------------------------

instance two_servers
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    expect states 17418
    expect unreachable SuffixIsTruncated

# Without ghost state, so that states are smaller.
instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 10
    allow unchecked errors
    check ElectionSafety, LogMatching, OneVoteInATerm, VoteIsKept, NewTermIsAgreed,
        PreVotesAreJustified, WillingIsGranted, LeaderIsHeard, NextTermAfterALeader,
        EntryOfALaterTermIsCommitted
    expect states 230914

# For the reduced search, without the two properties that depend on each single pre-vote.
instance three_servers_unlimited
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    engine reduced
    check ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
        CommittedStays, CommittedIsNeverLost, CommitIndexIncreases, TermsNeverDecrease,
        OneVoteInATerm, VoteIsKept, CandidateVotesForItself, BeforeIsInLog, NextTermAfterALeader,
        SuffixIsTruncated
