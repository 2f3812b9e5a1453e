# The ABD register: a fault-tolerant atomic register. Each replica holds one value, and clients read
# and write it through quorums, so that they see a single linearizable register. There is no leader,
# and no operation waits for a failed replica: a register does not need consensus.
#
# After Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (Journal of
# the ACM 42(1), 1995), in the form with many writers of Lynch and Shvartsman, "Robust Emulation of
# Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts" (FTCS 1997).

spec AbdRegister

sort   Client
sort   Replica
sort   Value
order  Tag from zero
order  Turn from zero                   # counts the operations of a client
quorum Quorum of Replica                # majorities, or any sets that intersect pairwise

# A tag is a pair of a number and a client name, ordered by the number first. So tags are totally
# ordered, and each belongs to one client.
constant maker: Map[Tag, Client]
constant blank: Value                   # the initial value of the register

record Stamped(tag: Tag, value: Value)

message Query(turn: Turn) from Client
message Answer(turn: Turn, copy: Stamped) from Replica to Client
message Store(turn: Turn, copy: Stamped) from Client
message Ack(turn: Turn) from Replica to Client

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Replica
    durable copy: Stamped = Stamped(zero, blank)

    on Query(m)
        send Answer(m.turn, copy) to m.from

    # Keep the copy with the greatest tag. Acknowledge in any case.
    on Store(m)
        if copy.tag < m.copy.tag
            copy := m.copy
        send Ack(m.turn) to m.from

enum Phase = idle, asking, tagging, storing

role Client
    durable turn: Turn = zero
    durable phase: Phase = idle
    durable writes: Value? = none           # the value to write; none during a read
    durable found: Stamped = Stamped(zero, blank)   # what it reads or writes, once known

    action begin_read
        require phase == idle
        begin(none)

    action begin_write(v in Value)
        require phase == idle
        begin(v)

    procedure begin(v in Value?)
        turn := turn.next
        phase := asking
        writes := v
        send Query(turn)

# The answers of the replicas in q to the client's current query.
define answers(c in Client, q in Quorum) =
    {s in Stamped | exists r in q: sent Answer(c.turn, s) from r to c}

define all_answered(c in Client, q in Quorum) =
    forall r in q: sent Answer(c.turn, _) from r to c

# A reader takes the copy with the greatest tag from a quorum. It writes that copy back before it
# returns the value: otherwise a later reader might read an older one.
action write_back(c in Client, q in Quorum)
    require c.phase == asking and c.writes == none and all_answered(c, q)
    c.phase := storing
    c.found := max s in answers(c, q) by s.tag
    send Store(c.turn, c.found) from c

# A writer learns the greatest tag of a quorum, then chooses a greater one.
action hear(c in Client, q in Quorum)
    require c.phase == asking and c.writes != none and all_answered(c, q)
    c.phase := tagging
    c.found := max s in answers(c, q) by s.tag

action write(c in Client, t in Tag)
    require c.phase == tagging and maker[t] == c
    require c.found.tag < t
    c.phase := storing
    c.found := Stamped(t, the c.writes)
    send Store(c.turn, c.found) from c

# Reads and writes end in the same way: a quorum has stored the copy.
action finish(c in Client, q in Quorum)
    require c.phase == storing and forall r in q: sent Ack(c.turn) from r to c
    c.phase := idle

# --- properties -----------------------------------------------------------------------------------
#
# Linearizability: the operations have a total order in which each read returns the value of the
# last write before it, and in which an operation that ended before another began comes first. Here,
# operations are ordered by tag, and a write precedes the reads of its tag (Lynch, "Distributed
# Algorithms", 1996, lemma 13.16).

# The greatest tag of a completed operation, and its value when each client's operation began.
ghost ended: Tag = zero
ghost floor: Map[Client, Tag] = [c in Client -> zero]

after Client.begin_read(c)
    floor[c] := ended

after Client.begin_write(c, v)
    floor[c] := ended

after finish(c, q)
    ended := max(ended, c.found.tag)

# The value that was written with each tag.
ghost written: Map[Tag, Value?] = [t in Tag -> if t == zero then blank else none]

after write(c, t)
    written[t] := c.found.value

invariant ReadIsNotOlder
    forall c in Client: c.phase == storing and c.writes == none => floor[c] <= c.found.tag

invariant WriteIsNewer
    forall c in Client: c.phase == storing and c.writes != none => floor[c] < c.found.tag

invariant ReadWasWritten
    forall c in Client: written[c.found.tag] == c.found.value

step TagIsWrittenOnce
    forall t in Tag: old(written[t]) != none => written[t] == old(written[t])

reachable WriteIsRead
    exists c in Client: c.phase == idle and c.turn != zero and c.writes == none
        and c.found.tag != zero

reachable WritesOverlap
    exists c, d in Client: c != d and c.phase == storing and d.phase == storing
        and c.writes != none and d.writes != none

reachable ReplicasDiffer
    exists r, s in Replica: r.copy != s.copy

# --- proof ----------------------------------------------------------------------------------------

lemma CopyWasWritten
    forall r in Replica: written[r.copy.tag] == r.copy.value
    forall m in sent Answer: written[m.copy.tag] == m.copy.value
    forall m in sent Store: written[m.copy.tag] == m.copy.value

lemma StoreIsWhatWasFound
    forall m in sent Store: m.turn <= m.from.turn
    forall m in sent Store: m.turn == m.from.turn =>
        m.from.phase != asking and m.from.phase != tagging and m.copy == m.from.found

lemma AnswerIsOfATurn
    forall m in sent Query: m.turn <= m.from.turn
    forall m in sent Answer: m.turn <= m.to.turn

# A replica that has acknowledged a copy holds it, or one with a greater tag.
lemma AckMeansStored
    forall r in Replica, c in Client: sent Ack(c.turn) from r to c =>
        c.phase != asking and c.phase != tagging and c.found.tag <= r.copy.tag
    forall m in sent Ack: m.turn <= m.to.turn

# Each quorum has a replica whose tag is at least that of every completed operation ...
lemma EndedIsStored
    forall q in Quorum: exists r in q: ended <= r.copy.tag

# ... and this replica reports such a tag to every later query.
lemma FloorIsAnswered
    forall c in Client, q in Quorum: exists r in q:
        floor[c] <= r.copy.tag and
        forall s in Stamped: c.phase == asking and sent Answer(c.turn, s) from r to c =>
            floor[c] <= s.tag

lemma FloorIsHeard
    forall c in Client: c.phase == tagging => c.writes != none and floor[c] <= c.found.tag

# A client's earlier tags are not above the greatest tag it will learn, so it uses none twice.
lemma OwnTagsAreOld
    forall c in Client, t in Tag: maker[t] == c and written[t] != none =>
        if c.phase == idle then t <= ended
        else if c.phase == asking or c.phase == tagging then t <= floor[c]
        else t <= c.found.tag

proof FloorIsAnswered by Client.begin_read
    from FloorIsAnswered, EndedIsStored, AnswerIsOfATurn

# --- instances ------------------------------------------------------------------------------------

instance three_replicas
    Client = 2
    Replica = 3
    Value = 1
    Tag = 2                             # one write
    Turn = 2
    allow deadlock
    expect states 831572
    expect unreachable WritesOverlap

instance two_replicas
    Client = 2
    Replica = 2
    Value = 1
    Tag = 3
    Turn = 2
    allow deadlock
    expect states 34748
