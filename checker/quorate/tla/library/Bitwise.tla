---- MODULE Bitwise ----
\* As in TLC, a number has 32 bits in two's complement.
LOCAL Bits(a, b, Keeps(_)) ==
    LET negative == Keeps((IF a < 0 THEN 1 ELSE 0) + (IF b < 0 THEN 1 ELSE 0))
        Differs(bit) == Keeps(((a \div bit) % 2) + ((b \div bit) % 2)) # negative
        sum == Fold(LAMBDA bit, total : total + (IF Differs(bit) THEN bit ELSE 0), 0, {2 ^ i : i \in 0..30})
    IN IF negative THEN -1 - sum ELSE sum
a & b == Bits(a, b, LAMBDA ones : ones = 2)
a | b == Bits(a, b, LAMBDA ones : ones > 0)
a ^^ b == Bits(a, b, LAMBDA ones : ones = 1)
shiftR(number, places) ==
    LET by == places % 32
        sign == IF number < 0 THEN 2 ^ 30 ELSE 0
    IN IF by = 0 THEN number ELSE ((number \div 2) + sign + sign) \div 2 ^ (by - 1)
====
