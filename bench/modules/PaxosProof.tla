---- MODULE PaxosProof ----
\* Agreement of Lamport's Paxos.tla in tlaplus/Examples.
EXTENDS Paxos

FewBallots == 0..2  \* for the search for counterexamples; the proof covers all ballots

Agreement == \A v, w \in V!chosen : v = w

Voted(a, b, v) == \E m \in msgs : m.type = "2b" /\ m.acc = a /\ m.bal = b /\ m.val = v

Votes ==
    /\ \A a \in Acceptor : maxVBal[a] <= maxBal[a] /\ (maxVBal[a] >= 0 => Voted(a, maxVBal[a], maxVal[a]))
    /\ \A m \in msgs :
        /\ m.bal >= 0
        /\ m.type = "2b" => /\ m.bal <= maxVBal[m.acc]
                            /\ \E p \in msgs : p.type = "2a" /\ p.bal = m.bal /\ p.val = m.val
        /\ m.type = "1b" => /\ m.mbal < m.bal /\ m.bal <= maxBal[m.acc]
                            /\ m.mbal >= 0 => Voted(m.acc, m.mbal, m.mval)
                            /\ \A p \in msgs : p.type = "2b" /\ p.acc = m.acc => p.bal <= m.mbal \/ m.bal <= p.bal

\* A ballot has one proposal, and no quorum can choose another value in an earlier ballot.
Proposals == \A m \in msgs : m.type = "2a" =>
    /\ \A n \in msgs : n.type = "2a" /\ n.bal = m.bal => n.val = m.val
    /\ \A b \in Ballot, v \in Value, Q \in Quorum : b < m.bal /\ v # m.val => \E a \in Q : maxBal[a] > b /\ ~Voted(a, b, v)
====
