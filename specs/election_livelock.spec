# An election that never ends: terms rise forever, even if messages are faster than timers.
#
# A server whose log is behind cannot win, but it can begin ever new terms. If each new term resets
# the election timers of the others, then they never campaign. So Raft resets the timer of a voter
# only when it grants its vote (Ongaro and Ousterhout, "In Search of an Understandable Consensus
# Algorithm", 2014, figure 2).
#
# A log is either complete or behind. The model has no heartbeats.

spec ElectionLivelock

sort  Server
order Term from zero

constant any_term_resets: Bool          # the mistake

message Request(term: Term, complete: Bool) from Server
message Vote(term: Term) from Server to Server

network lossy, duplicating, reordering

define majority(s in Set[Server]) = 2 * size(s) > size(Server)

role Server
    durable complete: Bool = any
    durable term: Term = zero
    durable voted: Server? = none
    durable leads: Bool = false
    durable left: 0..1 = 1              # the ticks that pass before it campaigns

    timeout tick
        strongly fair
        require not leads
        if left > 0
            left := left - 1
        else
            left := 1
            term := term.next
            voted := self
            send Request(term, complete)

    on Request(m)
        fair
        if m.term > term
            term := m.term
            voted := none
            leads := false
            if any_term_resets
                left := 1
        if m.term == term and voted == none and (m.complete or not complete)
            voted := m.from
            left := 1
            send Vote(term) to m.from

    action win
        fair
        require majority({s in Server | s == self == voted or sent Vote(term) from s to self})
        leads := true

initially not majority({s in Server | not s.complete})

invariant LeaderIsComplete
    forall s in Server: s.leads => s.complete

step LeaderDoesNotCampaign
    forall s in Server: old(s.leads) and s.leads => s.term == old(s.term)

reachable VoteIsRefused
    exists s in Server: s.term != zero and s.voted == none

reachable LeaderOfAServerBehind
    exists s, t in Server: s.leads and not t.complete

define has_leader = exists s in Server: s.leads

# Once messages are fast, the heartbeats of a leader would keep all timers from expiring.
liveness Elects
    assuming slow timeouts requiring not has_leader
    eventually always has_leader

instance repaired
    Server = 2
    Term = 4
    any_term_resets = false
    allow deadlock
    expect states 1480

instance bug
    Server = 2
    Term = 4
    any_term_resets = true
    allow deadlock
    expect violated Elects
