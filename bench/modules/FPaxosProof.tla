---- MODULE FPaxosProof ----
\* Flexible Paxos: after a value is agreed, no later ballot proposes another.
EXTENDS FPaxos

ASSUME Ballot \subseteq Nat

Voted(a, b, v) == [acc |-> a, bal |-> b, val |-> v] \in 2bMsgs
Silent(a, b) == \A m \in 2bMsgs : ~(m.acc = a /\ m.bal = b)

OneProposal == \A m, n \in 2aMsgs : m.bal = n.bal => m.val = n.val
VoteWasProposed == \A m \in 2bMsgs : [bal |-> m.bal, val |-> m.val] \in 2aMsgs
VoteIsRemembered == \A m \in 2bMsgs : m.bal <= maxVBal[m.acc]
LastVote == \A a \in Acceptor : maxVBal[a] <= maxBal[a] /\ (maxVBal[a] >= 0 => Voted(a, maxVBal[a], maxVal[a]))
Promise == \A m \in 1bMsgs :
    /\ m.bal <= maxBal[m.acc]
    /\ m.mbal < m.bal
    /\ m.mbal >= 0 => Voted(m.acc, m.mbal, m.mval)
    /\ \A n \in 2bMsgs : n.acc = m.acc /\ n.bal < m.bal => n.bal <= m.mbal
Blocked == \A m \in 2aMsgs : \A b \in Ballot, v \in Value, Q \in Quorum2 :
    b < m.bal /\ v # m.val => \E a \in Q : maxBal[a] > b /\ ~Voted(a, b, v)
Lemmas == OneProposal /\ VoteWasProposed /\ VoteIsRemembered /\ LastVote /\ Promise /\ Blocked
====
