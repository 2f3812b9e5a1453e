---- MODULE GateProved ----
\* `quorate infer --write` has saved this proof, and replaces it only while its checksum is 1ee4bd2a.
\* quorate: prove --config Gate.cfg --lemma Lemmas
EXTENDS Gate

ASSUME Strict = TRUE

Lemmas ==
    /\ \A a \in Car : a \in inside => ~open

====
