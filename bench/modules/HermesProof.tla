---- MODULE HermesProof ----
\* Hermes: all live replicas that serve reads have the same version.
EXTENDS Hermes

Has(n, t) == ~greaterTS(t.version, t.tieBreaker, nodeTS[n].version, nodeTS[n].tieBreaker)

ValidIsEverywhere == \A n, k \in aliveNodes : nodeState[n] = "valid" => Has(k, nodeTS[n])
ValIsEverywhere == \A m \in msgs : m.type = "VAL" => \A k \in aliveNodes : Has(k, m)
AckerHasIt == \A m \in msgs : m.type = "ACK" => Has(m.sender, m)
AckedHaveIt == \A n \in H_NODES : \A k \in nodeRcvedAcks[n] : Has(k, nodeLastWriteTS[n])
WriterHasItsWrite == \A n \in H_NODES : nodeState[n] \in {"write", "replay"} => nodeLastWriteTS[n] = nodeTS[n]
Lemmas == ValidIsEverywhere /\ ValIsEverywhere /\ AckerHasIt /\ AckedHaveIt /\ WriterHasItsWrite
====
