# Every construct of the language, to test its syntax. The spec has no meaning.
spec Everything

sort Value
sort Acceptor
sort Server
order Ballot
order Term from zero
quorum Quorum of Acceptor
quorum Fast of Acceptor meets Quorum, Fast
enum Phase = idle, waiting, critical
record Vote(ballot: Ballot, value: Value)
record Empty()
type Slot = 1..N
type Tally = 0..
type Mixed = Slot | Vote | Set[Value]
message Prepare(ballot: Ballot)
message Promise(ballot: Ballot, last: Vote?) from Acceptor to Server
message Ping
message Pong() to Server
message Keywords(value: Value, order: Ballot, state: Phase, by: Term, from_: Term, next: Term, in: Term, send: Value)
network lossy, duplicating, reordering
constant N: Int
constant start: Map[Acceptor, Value]
constant limits: Set[0..N]
assume N > 0
assume 0 <= N
       and N < 1_000
assume
    N != 3
    N != 4
assume Named
    forall a in Acceptor: start[a] == start[a]
state turn: Map[0..N-1, Phase] = any
shared level: 0..N = 0
state log: Seq[Term, Vote] = []
state grid: Map[Acceptor, Map[0..2*N, Set[Vote]]] = [a in Acceptor -> [i in 0..2*N -> {}]]
ghost chosen_log: Set[Vote] = {}
state low: -N..(N + 1)*size(Acceptor) = -1

role Client

role Server
    durable term: Term = zero
    durable log: Seq[Term, Vote] = []
    durable value: Value? = none
    volatile leading: Bool = false
    fault crash where leading
    volatile state: Phase = idle
    volatile sent: Set[Server] = {}
    ghost seen: Set[Ballot] = any
    on Promise(m)
        require m.from != self and m.to == self
        sent := sent union {m.from}
        if m.ballot == none
            skip
        elif leading
            value := none
        else
            if state == idle
                state := critical
            else
                skip
        send Pong
    on Ping
        skip
    action become_leader
        require not leading
        leading := true
    action move(x in Value, y, z in {value})
        let w = if x == y then x else z
        pick b in Ballot where b > none
        send Prepare(ballot: b) from self
        step_down()
        adopt(w)
    timeout expire
        term := term.next
        send Ping() to each p in Server where p != self
    procedure step_down
        leading := false
    procedure adopt(x in Value)
        require value == none
        value := x
    define mine(x in Value) = value == x
    define busy =
        state != idle

action prepare(b in Ballot)
    send Prepare(b)
    level := level + 1
    turn[level] := waiting
    log[1].value := log[1].value
    grid[b][2] := {}

action deliver(s in Server, a in Acceptor)
    send Promise(zero, none) from a to s
    send Ping to each p, q in Server
    send Pong() from a to s
    s.value := none
    pick x, y in {1, 2}

timeout give_up()
    fair
    skip

action fair(fairness in Value)
    strongly fair where fair == strongly and no
    fair := strongly
    strongly := fair
    fair()

fair prepare
strongly fair Server.on Promise(s, m) where s == m.to
fair heal
fair Server.mend Server

procedure reset(p in Phase)
    turn := [i in 0..N-1 -> p]

define chosen(v in Value) = exists b in Ballot, q in Quorum: forall a in q: sent Promise(b, Vote(b, v)) from a
define all_sent = {m.ballot for m in sent Prepare where m.ballot > zero}
define done
    = true

after prepare(b)
    chosen_log := chosen_log union {}

after prepare
    skip

after Server.become_leader(s)
    skip

after Server.on Promise(s, m)
    if m.ballot == zero
        skip

invariant Agreement
    forall v, w in Value: chosen(v) and chosen(w) => v == w

invariant Operators
    1 + 2 - 3 * 4 < 5 <= 6 and not 1 == 2 or true <=> false
    a => b => c
    a subset b union c intersect d minus e
    x in S and x not in T
    the value == max(1, 2) and -1 > -N
    (max v in S where v > 0 by v) == min x in 1..3
    size({x in S | x > 2}) == length(log[..i]) + log[3].value.next.prev
    {} == {1} and {1, 2} != {e for x in S, y, z in T where x != y}
    [] == [1, 2] and [k in K -> k + 1] == m
    sent Accept and sent Accept(1, _) and sent Accept from a and sent Accept to b.c
    sent Accept(_, _) from a to b and sent Accept from a to b
    forall x in Set[Vote], y in Map[A, B?], z in Vote?, s in sent Ping where x == y: n.mine(x)
    if a then b else if c then d else e
    exists x in S union T: p(x) and
        q(x) or
        r(x)
    a and b
    or c
        and d
    x
        - 1 == 2
    -1 == x
    f() == m.from
    m.value == m.order and m.state == m.by and m.next == m.in

lemma OnlyPaxos
    true

step TermsGrow
    old(level) <= level

reachable Something
    level == 3

terminal
    level == N

terminal Stuck
    false

liveness Progress
    assuming level == 3
    assuming no prepare
    assuming no Server.crash
    assuming no lose Promise
    assuming no == assuming
    assuming slow Server.expire(s) requiring slow
    level == 3 leads to turn[0] == idle
    forall s, t in Server, v in Value where s != t: s.mine(v) leads to
        forall b in Ballot: sent Prepare(b)
    eventually not sent Ping
    always eventually (a or b)
    always leads to eventually

proof Progress
    decreases {s in Server | s.busy}, {s in Server, v in Value | s.mine(v)},
              q
    while level == 3
    least m, n in {s in Server | s.busy} by m.term <= n.term
    by strong Server.move(s, x, y, z) from Progress

proof Agreement
    from Operators, OnlyPaxos
    from TermsGrow

proof Operators from OnlyPaxos

instance small
    Acceptor = 3
    Ballot = 2
    Quorum = majority
    Fast = 2 of Acceptor
    N = 3
    start = [a0 -> v0, a1 -> v1, a2 -> v0]
    crashes <= 1
    timeouts <= 1_000
    check Agreement, Operators
    allow deadlock
    allow unchecked errors
    expect states 57_436
    expect violated Agreement after 12 steps
    expect violated Deadlock
    expect violated Agreement after 1 step
    expect unreachable Something

instance listed
    Quorum = {a0, a1}, {a1, a2}
    Fast = {a0, a1}
    check = true

instance empty
replace sort Value
replace role Server
    replace durable term: Term = zero
role Client
    require not busy except finish, on Reset
    extend on Reset(m)
        inherited
    buffered log, last
    send Ping after sync where busy
    on restart
        sync
        sync log
        send Ping to each p in Server where synced(p in queued(Ping)) after sync

enum Place = outside, floor(number: 1..N/2)

define later = [x for x in log[2..] where x is floor] + log[1..N%2]
define total = sum n in Node where n.up: fold x in log from a = 0: a + x
define numbers = 1..N
define leader = choose n in Node where n != first
define connected = reach n in {first} by neighbours[n]
define depth(n in 0..N): 0..N = if n == 0 then 0 else 1 + depth(n / 2)
    decreases n

initially Start
    total in 0..2
    forall n in Node: send Ping to n

action reset
    forall n in Node where n.up: n.count := 0

forall n in Node: fair any put(n, _) or Node.on Ping(n, _)

liveness Settles
    initially total == 0: eventually always (later == [] or total > 0)
    always eventually taken reset
    assuming forall i in 0..1: always eventually taken (reset where total < old(total) + i)

refinement Counts of counter
    Node.count = [n in Node -> total]

instance viewed
    view total, later == []

instance constrained
    view without total, Node.count
    constraint total < 3
    engine plain
    check Counts.initially
    expect states 3 up to symmetry
    scenario Listed
        n0 count
        blocked n0 count
        assert total == 1

role Client
    procedure fetch(k in Key): Value?
        let found = call Db.get(k) on timeout none
        return found

    process poll(t in Thread)
        volatile tries: 0..2 = 0
        while tries < 2
            for k in Key
                asking: call put(k) on timeout
                    call log(k) without faults
                    retry
                fetch(k) on timeout break
            wait until ready

private proof

folded later, Server.agrees

after reset
    assert NothingIsLeft: total == 0

explicit lemma Descent
    forall t in Term: ends(t)

proof Descent by reset(n) from Descent(t.prev, _), Other unfolding later
    induction on t
proof Other by every step from Other
