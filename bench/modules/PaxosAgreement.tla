---- MODULE PaxosAgreement ----
\* Agreement of Lamport's Paxos.tla in tlaplus/Examples, without lemmas: `quorate infer` finds them.
EXTENDS Paxos

Agreement == \A v, w \in V!chosen : v = w
====
