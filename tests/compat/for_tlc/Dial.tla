---- MODULE Dial ----
EXTENDS Naturals
VARIABLE digits
Init == digits = <<0, 0, 0>>
Next == \E i \in 1..3 : digits' = [digits EXCEPT ![i] = (@ + 1) % 5]
Small == digits[1] < 5
====
