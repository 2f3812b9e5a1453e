# Leader election with at most one leader per term: naive/raft_same_term.spec, corrected.
#
# After Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (USENIX ATC
# 2014), sections 5.1 and 5.2. Section 5.4.1 is left out: there is no log, so any candidate may win.
# The naive version lacks two rules of the paper. A server has one vote per term, which the first
# candidate to ask receives. And that vote is durable (Figure 2), so a server cannot vote again in
# the same term after a restart.

spec Election

sort   Server
order  Term from zero
quorum Majority of Server

message RequestVote(term: Term) from Server
message Vote(term: Term) from Server to Server
message Leads(term: Term) from Server               # a heartbeat: "I am the leader of this term"

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Server
    durable  term: Term = zero
    durable  voted: Server? = none          # the candidate it has voted for in this term
    volatile votes: Set[Server] = {}        # the servers that have voted for it in this term
    volatile leading: Bool = false

    # The server hears nothing from a leader and becomes a candidate. It votes for itself, too.
    timeout stand
        enter(term.next)
        voted := self
        send RequestVote(term)
        send Vote(term) to self

    # One vote per term. The same candidate may get it again, in case the first message was lost.
    on RequestVote(m)
        require term < m.term or term == m.term and (voted == none or voted == m.from)
        if term < m.term
            enter(m.term)
        voted := m.from
        send Vote(m.term) to m.from

    # Votes of earlier terms do not count.
    on Vote(m)
        require m.term == term
        votes := votes union {m.from}
        if exists q in Majority: q subset votes
            leading := true
            send Leads(term)

    on Leads(m)
        require term < m.term
        enter(m.term)

    # A new term starts without votes or a leader.
    procedure enter(t in Term)
        term := t
        voted := none
        votes := {}
        leading := false

# --- properties -----------------------------------------------------------------------------------

invariant OneLeaderAtATime
    forall m, n in Server: m.leading and n.leading and m.term == n.term => m == n

# Raft relies on this stronger form: a term never has two leaders, even at different times.
invariant ElectionSafety
    forall t in Term, m, n in Server: sent Leads(t) from m and sent Leads(t) from n => m == n

step TermGrows
    forall n in Server: old(n.term) <= n.term

step VoteIsFinal
    forall n in Server: n.term == old(n.term) and old(n.voted) != none => n.voted == old(n.voted)

reachable TwoTermsHaveLeaders
    exists t, u in Term, m, n in Server:
        m != n and t != u and sent Leads(t) from m and sent Leads(u) from n

# The old leader considers itself the leader until it hears of the new term.
reachable TwoBelieveTheyLead
    exists m, n in Server: m != n and m.leading and n.leading

reachable VoteIsSplit
    exists t in Term: forall n in Server: n.term == t and n.voted == n

# --- proof ----------------------------------------------------------------------------------------

lemma VotesAreOfTermsReached
    forall m, n in Server, t in Term: sent Vote(t) from n to m => t <= n.term

# A server remembers the vote that it has sent, so it cannot vote differently.
lemma VoteIsRemembered
    forall m, n in Server, t in Term: sent Vote(t) from n to m and n.term == t => n.voted == m

lemma OneVotePerTerm
    forall l, m, n in Server, t in Term:
        sent Vote(t) from n to l and sent Vote(t) from n to m => l == m

lemma CountedVotesWereCast
    forall m, n in Server: n in m.votes => sent Vote(m.term) from n to m

lemma LeadersWereElected
    forall n in Server, t in Term: sent Leads(t) from n =>
        exists q in Majority: forall m in q: sent Vote(t) from m to n

lemma LeadersHaveSaidSo
    forall n in Server: n.leading => sent Leads(n.term) from n

proof ElectionSafety
    from LeadersWereElected, OneVotePerTerm

proof OneLeaderAtATime
    from LeadersHaveSaidSo, ElectionSafety

# --- instances ------------------------------------------------------------------------------------

instance three
    Server = 3
    Term = 3
    crashes <= 1
    expect states 13594
