---- MODULE IOUtils ----
EXTENDS Integers
atoi(text) ==
    LET sign == SubSeq(text, 1, 1)
        first == IF sign = "-" \/ sign = "+" THEN 2 ELSE 1
        Digit(i) == CHOOSE d \in 0..9 : ToString(d) = SubSeq(text, i, i)
        size == Fold(LAMBDA i, before : 10 * before + Digit(i), 0, first..Len(text))
    IN IF sign = "-" THEN 0 - size ELSE size
====
