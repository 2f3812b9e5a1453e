# CAP: one register, replicated on nodes that a partition can separate. A separated node must either
# leave requests unanswered or risk an outdated answer. The spec has both variants: `consistent`
# selects whether nodes give up availability or consistency.
#
# After Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available,
# Partition-Tolerant Web Services" (ACM SIGACT News 33(2), 2002). Consistent means linearizable: a
# read returns the last value written before it began, or a later one. Available means that every
# node answers. The theorem covers all algorithms; this spec has the two most common ones.

spec Cap

sort  Node
order Version from zero                 # each write creates the next version
order Turn from zero                    # counts the reads of a node

constant home: Node                     # takes all writes, so it has the latest version
constant consistent: Bool

message Copy(version: Version) from Node
message Ask(turn: Turn) from Node to Node
message Answer(turn: Turn, version: Version) from Node to Node

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Node
    fault partition where self != home      # so home itself is never cut off

    durable copy: Version = zero
    durable turn: Turn = zero
    durable reading: Bool = false
    durable answered: Version? = none       # the result of its client's last read

    action write
        require self == home
        copy := copy.next
        send Copy(copy)

    on Copy(m)
        copy := max(copy, m.version)

    # A client can read at any node. The node asks home each time, since its own copy may be old.
    action begin_read
        turn := turn.next
        reading := true
        answered := none
        send Ask(turn) to home

    on Ask(m)
        send Answer(m.turn, copy) to m.from

    on Answer(m)
        require reading and m.turn == turn
        reading := false
        answered := m.version

# The two variants differ here. A node that is cut off either waits, or answers with its own copy. A
# real node cannot know that it is cut off: it would have to guess from a timeout, and would return
# old copies more often.
action answer_alone(n in Node)
    require not consistent and n.reading and not n.reaches(home)
    n.reading := false
    n.answered := n.copy

# --- properties -----------------------------------------------------------------------------------

# The latest version, and its value when each node began its read.
ghost latest: Version = zero
ghost floor: Map[Node, Version] = [n in Node -> zero]

after Node.write(n)
    latest := max(latest, n.copy)

after Node.begin_read(n)
    floor[n] := latest

# Consistency (C).
invariant ReadsAreFresh
    forall n in Node: n.answered != none => floor[n] <= n.answered

# The available variant gives up consistency only during partitions.
step ReadsAreFreshWithoutPartition
    forall n in Node:
        n.answered != old(n.answered) and n.answered != none and old(n.reaches(home)) =>
            floor[n] <= n.answered

# Availability (A), for clients whose node is cut off. A consistent register does not reach this.
# (The last condition excludes an answer that came from home.)
reachable AnswerDuringPartition
    exists n in Node: not n.reaches(home) and n.answered != none and not sent Answer(n.turn, _) to n

step ConsistentNodeWaits
    forall n in Node: consistent and not old(n.reaches(home)) and n.answered != none =>
        n.answered == old(n.answered)

# Partition (P): a node that is cut off receives nothing from home.
step NothingArrivesDuringPartition
    forall n in Node: not old(home.reaches(n)) => n.copy == old(n.copy)

reachable AnswerIsNewerThanTheCopy
    exists n in Node: n != home and n.answered != none and zero < n.answered
        and n.reaches(home) and n.copy < n.answered

# --- instances ------------------------------------------------------------------------------------

# Properties that both variants have.
instance either
    Node = 2
    Version = 3
    Turn = 2
    home = n0
    check ReadsAreFreshWithoutPartition, ConsistentNodeWaits, NothingArrivesDuringPartition,
        AnswerDuringPartition, AnswerIsNewerThanTheCopy
    expect states 17168

# Consistent: a node that is cut off never answers.
instance consistent_one
    Node = 2
    Version = 3
    Turn = 2
    home = n0
    consistent = true
    expect states 6752
    expect unreachable AnswerDuringPartition

# Available. Expected violation: a read returns a version that was overwritten before it began.
instance available_one
    Node = 2
    Version = 2
    Turn = 2
    home = n0
    consistent = false
    check ReadsAreFresh
    expect violated ReadsAreFresh after 4 steps
