---- MODULE DyadicRationals ----
RECURSIVE Lowest(_, _, _, _)
\* Euclid's algorithm on a and b finds the common factor.
LOCAL Lowest(num, den, a, b) == IF b = 0 THEN [num |-> num \div a, den |-> den \div a] ELSE Lowest(num, den, b, a % b)
LOCAL Reduced(num, den) == Lowest(num, den, num, den)
Zero == [num |-> 0, den |-> 1]
One == [num |-> 1, den |-> 1]
IsDyadicRational(r) == r.den \in {2 ^ i : i \in 0..30}
Half(r) == Reduced(r.num, 2 * r.den)
Add(a, b) ==
    CASE a = Zero -> b
      [] a.den < b.den -> Reduced(a.num * (b.den \div a.den) + b.num, b.den)
      [] OTHER -> Reduced(b.num * (a.den \div b.den) + a.num, a.den)
====
