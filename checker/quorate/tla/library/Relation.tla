---- MODULE Relation ----
EXTENDS Naturals, FiniteSets
IsReflexive(R, S) == \A a \in S : R[a, a]
IsIrreflexive(R, S) == ~ \E a \in S : R[a, a]
IsSymmetric(R, S) == \A a, b \in S : R[a, b] = R[b, a]
IsAsymmetric(R, S) == ~ \E a, b \in S : R[a, b] /\ R[b, a]
IsAntiSymmetric(R, S) == ~ \E a, b \in S : a # b /\ R[a, b] /\ R[b, a]
IsTransitive(R, S) == ~ \E a, b, c \in S : R[a, b] /\ R[b, c] /\ ~R[a, c]
IsReflexiveUnder(Op(_, _), S) == \A a \in S : Op(a, a)
IsIrreflexiveUnder(Op(_, _), S) == ~ \E a \in S : Op(a, a)
IsSymmetricUnder(Op(_, _), S) == \A a, b \in S : Op(a, b) = Op(b, a)
IsAsymmetricUnder(Op(_, _), S) == ~ \E a, b \in S : Op(a, b) /\ Op(b, a)
IsAntiSymmetricUnder(Op(_, _), S) == ~ \E a, b \in S : a # b /\ Op(a, b) /\ Op(b, a)
IsTransitiveUnder(Op(_, _), S) == ~ \E a, b, c \in S : Op(a, b) /\ Op(b, c) /\ ~Op(a, c)
IsStrictlyPartiallyOrderedUnder(Op(_, _), S) == IsIrreflexiveUnder(Op, S) /\ IsTransitiveUnder(Op, S)
IsPartiallyOrderedUnder(Op(_, _), S) ==
    IsReflexiveUnder(Op, S) /\ IsAntiSymmetricUnder(Op, S) /\ IsTransitiveUnder(Op, S)
IsStrictlyTotallyOrderedUnder(Op(_, _), S) ==
    IsStrictlyPartiallyOrderedUnder(Op, S) /\ \A a, b \in S : a = b \/ Op(a, b) \/ Op(b, a)
IsTotallyOrderedUnder(Op(_, _), S) == IsPartiallyOrderedUnder(Op, S) /\ \A a, b \in S : Op(a, b) \/ Op(b, a)
IsStrictlyPartiallyOrdered(R, S) == IsStrictlyPartiallyOrderedUnder(LAMBDA a, b : R[a, b], S)
IsPartiallyOrdered(R, S) == IsPartiallyOrderedUnder(LAMBDA a, b : R[a, b], S)
IsStrictlyTotallyOrdered(R, S) == IsStrictlyTotallyOrderedUnder(LAMBDA a, b : R[a, b], S)
IsTotallyOrdered(R, S) == IsTotallyOrderedUnder(LAMBDA a, b : R[a, b], S)
LOCAL Reached(R, S, first) ==
    Fold(LAMBDA i, seen : seen \cup {b \in S : \E a \in seen : R[a, b]}, {b \in S : R[first, b]}, 2..Cardinality(S))
TransitiveClosure(R, S) == [a, b \in S |-> b \in Reached(R, S, a)]
ReflexiveTransitiveClosure(R, S) == [a, b \in S |-> a = b \/ b \in Reached(R, S, a)]
IsConnected(R, S) == \A a \in S : S \subseteq {a} \cup Reached(R, S, a)
====
