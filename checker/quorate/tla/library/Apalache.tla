---- MODULE Apalache ----
EXTENDS Integers
target := value == target = value
Skolem(formula) == formula
Expand(S) == S
ConstCardinality(formula) == formula
SetAsFun(pairs) == [key \in {k : <<k, v>> \in pairs} |-> CHOOSE value \in {p[2] : p \in {q \in pairs : q[1] = key}} : TRUE]
MkSeq(length, Item(_)) == [i \in 1..length |-> Item(i)]
FunAsSeq(fun, length, capacity) == CASE length <= 0 \/ length <= capacity -> [i \in 1..length |-> fun[i]]
ApaFoldSet(Op(_, _), base, S) == SortedFold(LAMBDA item, result : Op(result, item), base, S)
ApaFoldSeqLeft(Op(_, _), base, s) == Fold(LAMBDA i, result : Op(result, s[i]), base, 1..Len(s))
Repeat(Op(_, _), times, base) == Fold(LAMBDA i, result : Op(result, i), base, 1..times)
====
