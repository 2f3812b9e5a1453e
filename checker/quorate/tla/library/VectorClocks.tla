---- MODULE VectorClocks ----
EXTENDS Sequences, Functions

\* For each node, the positions of its lines in the log, by its own time. A gap in its times leaves a position 0.
LOCAL PositionsByNode(log, Clock(_), Node(_)) ==
    LET Count(node) == Cardinality({i \in 1..Len(log) : Node(log[i]) = node})
        empty == [node \in {Node(log[i]) : i \in 1..Len(log)} |-> [time \in 1..Count(node) |-> 0]]
    IN Fold(LAMBDA i, known : [known EXCEPT ![Node(log[i])][Clock(log[i])[Node(log[i])]] = i], empty, 1..Len(log))

\* Each step takes the first line of the log whose predecessors are all taken. `taken` counts the lines of each node.
CausalOrder(log, Clock(_), Node(_), Domain(_)) ==
    LET positions == PositionsByNode(log, Clock, Node)
        IsReady(line, taken) == \A node \in Domain(Clock(line)) : node = Node(line) \/ Clock(line)[node] <= taken[node]
        Take(taken, sorted) ==
            LET open == {node \in DOMAIN taken : taken[node] < Len(positions[node])}
                ready == {i \in {positions[node][taken[node] + 1] : node \in open} : IsReady(log[i], taken)}
                next == log[CHOOSE i \in ready : \A j \in ready : i <= j]
            IN <<[taken EXCEPT ![Node(next)] = @ + 1], Append(sorted, next)>>
        start == <<[node \in DOMAIN positions |-> 0], <<>>>>
    IN Fold(LAMBDA step, before : Take(before[1], before[2]), start, 1..Len(log))[2]
====
