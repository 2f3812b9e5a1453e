---- MODULE PaxosProof ----
\* Agreement of Lamport's Paxos.tla in tlaplus/Examples. Its `Inv` is inductive together with `Votes`.
EXTENDS Paxos

Agreement == \A v, w \in V!chosen : v = w

Votes ==
    /\ \A a \in Acceptor : maxVBal[a] <= maxBal[a]
    /\ \A m \in msgs :
        /\ m.type = "2b" => /\ m.bal <= maxVBal[m.acc]
                            /\ \E p \in msgs : p.type = "2a" /\ p.bal = m.bal /\ p.val = m.val
        /\ m.type = "1b" => /\ m.mbal < m.bal
                            /\ \A p \in msgs : p.type = "2b" /\ p.acc = m.acc => p.bal <= m.mbal \/ m.bal <= p.bal
====
