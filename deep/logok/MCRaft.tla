---- MODULE MCRaft ----
EXTENDS raft
CONSTANTS Terms, Entries, InTransit
Bounded == /\ \A i \in Server : currentTerm[i] <= Terms /\ Len(log[i]) <= Entries
           /\ Cardinality(DOMAIN messages) <= InTransit
           /\ \A m \in DOMAIN messages : messages[m] <= 1
OneLeaderPerTerm == \A e, f \in elections : e.eterm = f.eterm => e.eleader = f.eleader
LogsMatch == \A i, j \in Server : \A n \in 1..Min({Len(log[i]), Len(log[j])}) :
                 log[i][n].term = log[j][n].term => SubSeq(log[i], 1, n) = SubSeq(log[j], 1, n)
CommittedAgree == \A i, j \in Server : \A n \in 1..Min({commitIndex[i], commitIndex[j], Len(log[i]), Len(log[j])}) : log[i][n] = log[j][n]
====
