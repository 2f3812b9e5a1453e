---- MODULE Dials ----
EXTENDS Naturals, TLC
CONSTANT Dial
VARIABLE at
Init == at = [d \in Dial |-> 0]
Next == \E d \in Dial : at' = [at EXCEPT ![d] = (@ + 1) % 4]
Swaps == Permutations(Dial)
====
