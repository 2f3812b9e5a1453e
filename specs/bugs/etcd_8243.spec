# With pre-votes, two etcd servers whose terms are far apart never elect a leader.
#
# Reported in https://github.com/etcd-io/etcd/issues/8243. This is a model of the report, not of the
# code. One server misses two elections, and then the leader stops. The server that is ahead drops
# both the requests and the grants of the other, because their terms are old. A pre-vote changes no
# term, so this never ends. With `fixed`, a grant has the term of the request, and an old request is
# refused with the newer term. The election after a pre-vote is one step here.

spec PreVoteGap

sort  Server
order Term from zero

constant fixed: Bool

message PreVote(term: Term) from Server             # the term that the sender wants to start
message Grant(term: Term) from Server to Server
message Refusal(term: Term) to Server

network lossy, duplicating, reordering

role Server
    fault stop

    durable term: Term = zero
    durable leading: Bool = false
    durable willing: Set[Server] = {}               # it is not empty during a pre-vote

    # The timer can always fire, and it must if there is no leader.
    timeout ask
        fair where not has_leader
        require not leading and willing == {}
        willing := {self}
        send PreVote(term.next)

    on PreVote(m)
        fair
        require m.from != self and (fixed or m.term >= term)
        if m.term > term
            send Grant(if fixed then m.term else term) to m.from
        else
            send Refusal(term) to m.from

    on Grant(m)
        fair
        require willing != {} and (if fixed then m.term > term else m.term >= term)
        willing := willing union {m.from}

    on Refusal(m)
        fair
        require m.term > term
        term := m.term
        leading := false
        willing := {}

# Two of the three servers are a majority. The third does not hear of the election.
action elect(candidate, voter in Server)
    fair
    require voter != candidate and voter in candidate.willing and voter.term <= candidate.term
    require not candidate.stopped and not voter.stopped
    let won = candidate.term.next
    candidate.term := won
    candidate.leading := true
    candidate.willing := {}
    voter.term := won
    voter.leading := false
    voter.willing := {}

define has_leader = exists n in Server: n.leading and not n.stopped

liveness SomeServerLeads
    always eventually has_leader

reachable TermsAreFarApart
    exists m, n in Server, t in Term: m.term < t < n.term

instance bug
    Server = 3
    Term = 4
    fixed = false
    timeouts <= 4
    crashes <= 1
    allow deadlock
    expect violated SomeServerLeads
    expect states 101470 up to symmetry

instance repaired
    Server = 3
    Term = 4
    fixed = true
    timeouts <= 4
    crashes <= 1
    allow deadlock
    expect states 743198 up to symmetry
