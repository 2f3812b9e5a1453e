# A textbook's simplified description of Zab, modelled literally. It is not Zab, and it is wrong.
#
# The book gives Zab the same six steps as Raft, which raft_same_term.spec explains.
#
# Zab is an atomic broadcast (Junqueira, Reed and Serafini, "Zab: High-performance broadcast for
# primary-backup systems", DSN 2011): all processes deliver messages in the same order. The
# description has no new epoch that a quorum must join before its leader may broadcast, no
# synchronisation of histories, and no commit. So broadcasts of different leaders can cross.
#
# Where the description is silent, the spec assumes the best: the present leader's term is the
# node's own term, a candidate votes for itself, no node crashes, and the channels are those that
# Zab requires: they deliver messages in the order of sending, and lose none.

spec NaiveZab

sort   Server
sort   Request
order  Term from zero
order  Position from zero
quorum Majority of Server

message Campaign(term: Term) from Server to Server
message Vote(term: Term) from Server to Server
message Broadcast(request: Request) from Server to Server

network fifo

role Server
    durable term: Term = zero
    durable votes: Set[Server] = {}         # in the present term, for this candidate
    durable leading: Bool = false
    durable delivered: Seq[Position, Request] = []

    # Steps 1 and 2.
    timeout begin_term
        term := term.next
        votes := {self}
        leading := false
        send Campaign(term) to each s in Server where s != self

    # Step 3. The message leaves its channel whatever its term is.
    on Campaign(m)
        if m.term == term
            send Vote(m.term) to m.from

    # Step 4.
    on Vote(m)
        if m.term == term
            votes := votes union {m.from}
            leading := leading or exists q in Majority: q subset votes

    # Step 6.
    on Broadcast(m)
        delivered := append(delivered, m.request)

# Step 5. Clients make each request once, to any leader. The leader also delivers it to itself.
state made: Set[Request] = {}

action request(s in Server, r in Request)
    require s.leading and r not in made
    made := made union {r}
    send Broadcast(r) from s to each t in Server

define delivers(s in Server, x in Request) =
    exists i in Position: zero < i <= length(s.delivered) and s.delivered[i] == x

define before(s in Server, x in Request, y in Request) =
    exists i, j in Position:
        zero < i < j <= length(s.delivered) and s.delivered[i] == x and s.delivered[j] == y

# The paper's total order. If x precedes y at one server, no server may have y without x in front
# of it.
invariant TotalOrder
    forall s, t in Server, x, y in Request: before(s, x, y) and delivers(t, y) => before(t, x, y)

reachable SomethingIsDelivered
    exists s in Server: length(s.delivered) != zero

# Two servers are enough: each becomes leader with the vote of the other, and each delivers its own
# broadcast first.
instance crossing
    Server = 2
    Request = 2
    Term = 2
    Position = 3
    check TotalOrder, SomethingIsDelivered
    expect violated TotalOrder after 11 steps
