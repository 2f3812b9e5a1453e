---- MODULE Combinatorics ----
EXTENDS Naturals
factorial[count \in Nat] == Fold(LAMBDA i, product : product * i, 1, 1..count)
\* Pascal's rule needs no number above the result. After each round, row[j] is the number of ways to choose j of i + j.
choose(count, taken) ==
    LET fewer == IF 2 * taken < count THEN taken ELSE count - taken
        Sums(row) == [j \in 0..fewer |-> Fold(LAMBDA m, sum : sum + row[m], 0, 0..j)]
    IN CASE count >= 0 /\ taken >= 0 ->
        IF taken > count THEN 0 ELSE Fold(LAMBDA i, row : Sums(row), [j \in 0..fewer |-> 1], 1..count - fewer)[fewer]
====
