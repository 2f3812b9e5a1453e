---- MODULE GermanProof ----
\* German's cache protocol with data: an exclusive copy is the only one, and each copy has the latest value.
EXTENDS GermanData

IsGranted(i) == chan2[i].cmd \in {"GntS", "GntE"}
HasAcked(i) == chan3[i].cmd = "InvAck"
IsRecalled(i) == chan2[i].cmd = "Inv" \/ HasAcked(i)

Lemmas == \A i \in NODE :
    /\ cache[i].state # "I" \/ IsGranted(i) \/ IsRecalled(i) \/ i \in invSet => i \in shrSet
    /\ i \in shrSet /\ exGntd => shrSet = {i} /\ cache[i].state # "S" /\ chan2[i].cmd # "GntS"
    /\ i \in shrSet /\ exGntd => cache[i].state = "E" \/ chan2[i].cmd = "GntE" \/ HasAcked(i)
    /\ chan2[i].cmd = "GntE" => exGntd /\ cache[i].state = "I"
    /\ IsGranted(i) => chan2[i].data = auxData
    /\ IsRecalled(i) => i \notin invSet /\ (curCmd = "ReqE" \/ (curCmd = "ReqS" /\ exGntd))
    /\ HasAcked(i) => cache[i].state = "I" /\ chan2[i].cmd = "Empty"
====
