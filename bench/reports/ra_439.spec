# A Ra cluster with two of three servers elects no leader, while its terms rise forever.
#
# Report: github.com/rabbitmq/ra/issues/439. A model of the report, not of the code. A candidate ignores
# pre-vote requests. With the leader down, a candidate with a short log can never win, and the other server
# never gets past its pre-vote. A log is represented by the term and index of its last entry.
# With `fixed`, a candidate answers.

spec Ra

sort Server
order Term from zero
order Index from zero

constant fixed: Bool

enum Mode = follower, pre_vote, candidate, leader
record Last(term: Term, index: Index)

define covers(a in Last, b in Last) = a.term > b.term or (a.term == b.term and a.index >= b.index)
define majority(s in Set[Server]) = 2 * size(s) > size(Server)

message PreVote(term: Term, last: Last) from Server to Server
message PreVoted(term: Term, granted: Bool) from Server to Server
message RequestVote(term: Term, last: Last) from Server to Server
message Voted(term: Term, granted: Bool) from Server to Server
message Append(term: Term, last: Last) from Server to Server

network fifo, breaking

state stable: Bool = false      # from now on, messages are faster than timers

role Server
    fault stop

    durable term: Term = zero
    durable voted: Server? = none
    durable last: Last = Last(zero, zero)
    durable mode: Mode = follower
    durable votes: Set[Server] = {}

    procedure observe(t in Term)
        if t > term
            term := t
            voted := none
            mode := follower
            votes := {}

    procedure campaign
        term := term.next
        voted := self
        mode := candidate
        votes := {self}
        send RequestVote(term, last) to each s in Server where s != self

    procedure replicate
        last := Last(term, last.index.next)
        send Append(term, last) to each s in Server where s != self

    on PreVote(m)
        observe(m.term)
        if mode != leader and (fixed or mode != candidate)
            send PreVoted(term, m.term == term and covers(m.last, last)) to m.from

    on PreVoted(m)
        observe(m.term)
        if mode == pre_vote and m.term == term and m.granted
            votes := votes union {m.from}
            if majority(votes)
                campaign()

    on RequestVote(m)
        observe(m.term)
        if m.term == term and voted == none and covers(m.last, last)
            voted := m.from
        send Voted(term, m.term == term and voted == m.from) to m.from

    on Voted(m)
        observe(m.term)
        if mode == candidate and m.term == term and m.granted
            votes := votes union {m.from}
            if majority(votes)
                mode := leader
                replicate()

    action write
        require mode == leader
        replicate()

    on Append(m)
        observe(m.term)
        if m.term == term
            mode := follower
            votes := {}
            last := m.last

define quiet = forall s in Server where not s.stopped:
    not (flying PreVote to s or flying PreVoted to s or flying RequestVote to s or flying Voted to s or flying Append to s)
define led = exists s in Server: not s.stopped and s.mode == leader

timeout election(n in Server)
    strongly fair
    require not n.stopped and n.mode != leader
    require not stable or (quiet and not led)
    if n.mode == candidate
        n.term := n.term.next
        n.voted := n
        n.votes := {n}
        send RequestVote(n.term, n.last) from n to each s in Server where s != n
    else
        n.mode := pre_vote
        n.votes := {n}
        send PreVote(n.term, n.last) from n to each s in Server where s != n

action stabilise
    fair
    require not stable
    stable := true

fair Server.on PreVote
fair Server.on PreVoted
fair Server.on RequestVote
fair Server.on Voted
fair Server.on Append

invariant OneLeader
    forall a, b in Server: a.mode == leader and b.mode == leader and a.term == b.term => a == b

liveness Elects
    assuming majority({s in Server | not s.stopped})
    always eventually led

instance bug
    Server = 3
    Term = 4
    Index = 3
    crashes <= 1
    messages <= 6
    fixed = false

instance fixed
    Server = 3
    Term = 4
    Index = 3
    crashes <= 1
    messages <= 6
    fixed = true
