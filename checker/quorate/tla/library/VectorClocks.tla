---- MODULE VectorClocks ----
EXTENDS Sequences, Functions

\* For each node, the positions of its lines in the log, by its own time. A gap in its times leaves a position 0.
LOCAL PositionsByNode(log, Clock(_), Node(_)) ==
    LET Count(node) == Cardinality({i \in 1..Len(log) : Node(log[i]) = node})
        empty == [node \in {Node(log[i]) : i \in 1..Len(log)} |-> [time \in 1..Count(node) |-> 0]]
    IN Fold(LAMBDA i, known : [known EXCEPT ![Node(log[i])][Clock(log[i])[Node(log[i])]] = i], empty, 1..Len(log))

\* True. Among several numbers, it makes a choice for which TLC's order is not known, so that the user is warned.
LOCAL NoteTie(numbers) == (CHOOSE name \in {ToString(0 - i) : i \in numbers} : TRUE) # ""

\* The nodes take turns, and each gives its next line if all predecessors are taken. `taken` counts the lines of each node.
\* Here, the turns are in the order of the first lines. In TLC, they are in the order of hashes.
CausalOrder(log, Clock(_), Node(_), Domain(_)) ==
    LET positions == PositionsByNode(log, Clock, Node)
        IsReady(line, taken) == \A node \in Domain(Clock(line)) : node = Node(line) \/ Clock(line)[node] <= taken[node]
        Turn(i) == positions[Node(log[i])][1]
        Take(taken, sorted, last) ==
            LET open == {node \in DOMAIN taken : taken[node] < Len(positions[node])}
                ready == {i \in {positions[node][taken[node] + 1] : node \in open} : IsReady(log[i], taken)}
                Wait(i) == (Turn(i) + Len(log) - last - 1) % Len(log)
                next == CHOOSE i \in ready : NoteTie(ready) /\ \A j \in ready : Wait(i) <= Wait(j)
            IN <<[taken EXCEPT ![Node(log[next])] = @ + 1], Append(sorted, log[next]), Turn(next)>>
        start == <<[node \in DOMAIN positions |-> 0], <<>>, 0>>
    IN Fold(LAMBDA step, before : Take(before[1], before[2], before[3]), start, 1..Len(log))[2]
====
