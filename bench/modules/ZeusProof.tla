---- MODULE ZeusProof ----
\* The reliable commit of Zeus: all live replicas that serve reads have the same version, and one owner has the latest.
EXTENDS ZeusReliableCommit

Everywhere(version) == \A k \in rAliveNodes : version <= rKeyVersion[k]

Lemmas ==
    /\ \A n \in R_NODES : rKeySharers[n] # "non-sharer"
    /\ \A n \in rAliveNodes : rKeyState[n] = "valid" => Everywhere(rKeyVersion[n])
    /\ \A m \in rMsgsVAL : Everywhere(m.version)
    /\ \A m \in rMsgsINV \cup rMsgsACK : m.version <= rKeyVersion[m.sender]
    /\ \A n \in R_NODES : rKeyState[n] \in {"write", "replay"} => \A k \in rKeyRcvedACKs[n] : rKeyVersion[n] <= rKeyVersion[k]
====
