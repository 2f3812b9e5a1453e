# Lease-based reads in Raft: linearizable only if the difference between clocks is bounded.
#
# Section 6.4.1 of Ongaro's dissertation. After hearing from a leader, a server does not vote until
# `patience`, its election timeout, has elapsed (section 4.2.3). So a heartbeat that a majority has
# acknowledged gives the leader a lease: for a while after it was sent, no rival can collect enough
# votes. During the lease, the leader answers reads without sending messages. Each server measures
# this time on its own clock, so the lease is only safe if the clocks stay close: here no clock is
# ever more than `drift` ahead of another.
#
# A small model: the log is a register that each leader writes once, and each server has a clock.

spec RaftLeaseRead

sort   Server
order  Term from zero
quorum Majority of Server

constant end: Int                   # the last time on any clock; lease.spec needs no such end
constant patience: Int              # the election timeout, in ticks of a server's own clock
constant lease: Int                 # how long a leader answers reads after it has sent a heartbeat
constant drift: Int
assume end > 0 and patience > 0 and lease > 0 and drift > 0

enum Mode = follower, candidate, leader

# `version` represents the log: the term of the leader that wrote last.
message RequestVote(term: Term, version: Term) from Server
message Vote(term: Term) from Server to Server

# AppendEntries, also a heartbeat: everything that the leader has, and when it was sent.
message Append(term: Term, version: Term, at: 0..end) from Server
message Appended(term: Term, at: 0..end) from Server to Server

network lossy, duplicating, reordering

role Server
    durable clock: 0..end = 0
    durable term: Term = zero
    durable voted_for: Server? = none
    durable version: Term = zero
    durable heard: 0..end? = none               # when it heard from a leader; survives restarts

    volatile mode: Mode = follower
    volatile votes: Set[Server] = {}
    volatile copies: Set[Server] = {}           # the servers that have what it wrote
    volatile acked: Map[Server, 0..end?] = [s in Server -> none]    # last heartbeat
    volatile committed: Term = zero             # the version it knows to be committed
    volatile answer: Term? = none               # the result of its last read

    define timed_out = heard == none or the heard + patience <= clock

    procedure follow
        mode := follower
        votes := {}
        copies := {}
        acked := [s in Server -> none]
        committed := zero
        answer := none

    procedure observe(t in Term)
        if t > term
            term := t
            voted_for := none
            follow()

    timeout start_election
        require timed_out and mode != leader
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        send RequestVote(term, version)

    # Leases depend on `timed_out`: until then the request has no effect, not even on `term`,
    # because the last leader may still be answering reads (section 4.2.3).
    on RequestVote(m)
        require timed_out
        require m.from != self and m.term >= term
        observe(m.term)
        if (voted_for == none or voted_for == m.from) and m.version >= version
            voted_for := m.from
            send Vote(term) to m.from

    on Vote(m)
        require m.term == term and mode == candidate
        votes := votes union {m.from}

    # The new version is the empty entry that a new leader must commit before reads (section 6.4).
    action become_leader(q in Majority)
        require mode == candidate and q subset votes
        mode := leader
        votes := {}
        version := term
        copies := {self}

    action send_heartbeat
        require mode == leader
        send Append(term, version, clock)

    on Append(m)
        require m.from != self and m.term >= term
        observe(m.term)
        mode := follower
        votes := {}
        version := max(version, m.version)
        heard := clock
        send Appended(term, m.at) to m.from

    on Appended(m)
        require m.term == term and mode == leader
        acked[m.from] := max(acked[m.from], m.at)
        copies := copies union {m.from}

    action commit(q in Majority)
        require mode == leader and q subset copies
        committed := term

    # No message is sent. The leader must have committed an entry of its own term (section 6.4), and
    # a majority must have acknowledged heartbeats that it sent within the lease.
    action answer_read(q in Majority)
        require mode == leader and committed == term
        require forall s in q: s == self or acked[s] != none and clock < the acked[s] + lease
        answer := committed

# Each clock runs at its own speed, but none gets too far ahead of another.
action tick(n in Server)
    require n.clock < end
    require forall s in Server: n.clock < s.clock + drift
    n.clock := n.clock + 1

# --- properties -----------------------------------------------------------------------------------

ghost newest: Term = zero               # the latest version ever committed

after Server.commit(n, q)
    newest := max(newest, n.committed)

# A read reflects all earlier commits. This holds if lease + 2 drift <= patience: between a
# heartbeat and the next possible election, the leader's clock may fall behind another by twice the
# drift.
step ReadsAreFresh
    forall n in Server: n.answer != none and n.answer != old(n.answer) => newest <= n.answer

# A server that has heard from a leader within its election timeout does not vote.
step VotersWait
    forall n, c in Server: n.voted_for == c and old(n.voted_for) != c => old(n.timed_out)

invariant CommittedIsKept
    exists q in Majority: forall s in q: newest <= s.version

invariant ElectionSafety
    forall m, n in Server: m.mode == leader and n.mode == leader and m.term == n.term => m == n

invariant ClocksAgree
    forall m, n in Server: m.clock <= n.clock + drift

reachable ReadIsAnswered
    exists n in Server: n.answer != none

reachable LeaseIsOver
    exists m, n in Server: m.mode == leader and m.committed == m.term and n.committed > m.term

reachable LaterLeaderAnswers
    exists n in Server, t in Term: zero < t and t < n.term and n.answer != none

# --- instances ------------------------------------------------------------------------------------

instance clocks_agree
    Server = 3
    Term = 3
    end = 3
    patience = 3
    lease = 1
    drift = 1
    timeouts <= 2
    crashes <= 1
    messages <= 5
    expect states 227363
    expect unreachable LeaseIsOver

instance two_terms
    Server = 3
    Term = 3
    end = 3
    patience = 3
    lease = 1
    drift = 1
    timeouts <= 2
    crashes <= 0
    messages <= 8
    check ReadsAreFresh, ElectionSafety, LeaseIsOver
    expect states 3074713

# Expected violation: the clocks differ by more than the lease allows for. The leader's clock is
# slow, so it still answers by its lease after another leader has committed.
instance clocks_apart
    Server = 3
    Term = 3
    end = 3
    patience = 3
    lease = 1
    drift = 2
    timeouts <= 2
    crashes <= 0
    messages <= 8
    allow unchecked errors
    check ReadsAreFresh
    expect violated ReadsAreFresh after 22 steps

# Expected violation: the clocks differ little, but the lease is too long even for that.
instance lease_too_long
    Server = 3
    Term = 3
    end = 3
    patience = 3
    lease = 2
    drift = 1
    timeouts <= 2
    crashes <= 0
    messages <= 8
    check ReadsAreFresh
    expect violated ReadsAreFresh after 24 steps

# No limit on messages.
instance one_term_unlimited
    Server = 3
    Term = 2
    end = 3
    patience = 3
    lease = 1
    drift = 1
    crashes <= 0
    engine reduced
    check ReadsAreFresh, CommittedIsKept, ElectionSafety, ClocksAgree, ReadIsAnswered
