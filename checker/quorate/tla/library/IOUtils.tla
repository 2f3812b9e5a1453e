---- MODULE IOUtils ----
EXTENDS Integers
atoi(text) ==
    LET sign == SubSeq(text, 1, 1)
        first == IF sign = "-" \/ sign = "+" THEN 2 ELSE 1
        Digit(i) == CHOOSE d \in 0..9 : ToString(d) = SubSeq(text, i, i)
        unit == IF sign = "-" THEN -1 ELSE 1
    IN CASE first <= Len(text) -> Fold(LAMBDA i, before : 10 * before + unit * Digit(i), 0, first..Len(text))
====
