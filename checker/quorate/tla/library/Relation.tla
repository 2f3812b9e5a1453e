---- MODULE Relation ----
EXTENDS Naturals, FiniteSets
IsReflexive(R, S) == \A a \in S : R[a, a]
IsIrreflexive(R, S) == ~ \E a \in S : R[a, a]
IsSymmetric(R, S) == \A a, b \in S : R[a, b] = R[b, a]
IsAsymmetric(R, S) == ~ \E a, b \in S : R[a, b] /\ R[b, a]
IsAntiSymmetric(R, S) == ~ \E a, b \in S : a # b /\ R[a, b] /\ R[b, a]
IsTransitive(R, S) == ~ \E a, b, c \in S : R[a, b] /\ R[b, c] /\ ~R[a, c]
LOCAL Reached(R, S, first) ==
    Fold(LAMBDA i, seen : seen \cup {b \in S : \E a \in seen : R[a, b]}, {b \in S : R[first, b]}, 2..Cardinality(S))
TransitiveClosure(R, S) == [a, b \in S |-> b \in Reached(R, S, a)]
ReflexiveTransitiveClosure(R, S) == [a, b \in S |-> a = b \/ b \in Reached(R, S, a)]
IsConnected(R, S) == \A a \in S : S \subseteq {a} \cup Reached(R, S, a)
====
