# A deposed etcd leader serves a stale read after a client has repeated another one.
#
# Reported in https://github.com/etcd-io/etcd/issues/20418. This is a model of the report, not of
# the code. Before a read, the leader confirms with a round of heartbeats that it still leads. These
# carry the id of the request, and a confirmed read releases all reads before it in the queue. A
# repeated request joins the end of the queue, and late replies to its first round confirm it. With
# `fixed`, each round has a new number.

spec RepeatedRead extends ../raft without proof

sort  Read
order Round from zero

constant fixed: Bool

# A read in the queue: its commit index, and the reads before it.
record Queued(index: Index, round: Round, earlier: Set[Read], confirmed_by: Set[Server])

message ReadRequest(read: Read)
message Confirm(term: Term, read: Read, round: Round) from Server
message Confirmed(term: Term, read: Read, round: Round) from Server to Server

# For each read, the highest commit index when its client began it.
state expected: Map[Read, Index?] = [r in Read -> none]

action begin(r in Read)
    require expected[r] == none
    expected[r] := max i in Index where exists n in Server: i <= n.commit
    send ReadRequest(r)

role Server
    volatile queue: Map[Read, Queued?] = [r in Read -> none]
    volatile round: Round = zero
    volatile answer: Map[Read, Index?] = [r in Read -> none]

    extend procedure follow
        queue := [r in Read -> none]

    # A request that is no longer in the queue is taken as a new one.
    on ReadRequest(m)
        require mode == leader and term_at(commit) == term and queue[m.read] == none
        if fixed
            round := round.next
        queue[m.read] := Queued(commit, round, {r in Read | queue[r] != none}, {self})
        send Confirm(term, m.read, round)

    on Confirm(m)
        require m.from != self and m.term >= term
        observe(m.term)
        send Confirmed(term, m.read, m.round) to m.from

    on Confirmed(m)
        require m.term == term and queue[m.read] != none and queue[m.read].round == m.round
        queue[m.read].confirmed_by := queue[m.read].confirmed_by union {m.from}
        if exists q in Majority: q subset queue[m.read].confirmed_by
            release(queue[m.read].earlier union {m.read})

    procedure release(reads in Set[Read])
        answer := [r in Read -> if r in reads then queue[r].index else answer[r]]
        queue := [r in Read -> if r in reads or queue[r] == none then none
            else behind(the queue[r], reads)]

    define behind(q in Queued, gone in Set[Read]) =
        Queued(q.index, q.round, q.earlier minus gone, q.confirmed_by)

invariant ReadsAreFresh
    forall n in Server, r in Read: n.answer[r] != none => expected[r] <= n.answer[r]

reachable ReadIsAnswered
    exists n in Server, r in Read: n.answer[r] != none

instance bug
    Server = 3
    Value = 1
    Term = 3
    Index = 3
    Read = 2
    Round = 4
    fixed = false
    timeouts <= 2
    crashes <= 0
    allow unchecked errors
    check ReadsAreFresh
    expect violated ReadsAreFresh by hunt

# The instance of the bug is too large to explore. This one has one term.
instance repaired
    Server = 2
    Value = 1
    Term = 2
    Index = 2
    Read = 2
    Round = 4
    fixed = true
    timeouts <= 1
    crashes <= 1
    allow unchecked errors
    check ReadsAreFresh, ReadIsAnswered
    expect states 71632
