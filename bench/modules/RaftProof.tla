---- MODULE RaftProof ----
\* Election safety of Ongaro's raft.tla.
EXTENDS raft

ElectionSafety == \A i, j \in Server : state[i] = Leader /\ state[j] = Leader /\ currentTerm[i] = currentTerm[j] => i = j

IsGrant(m) == m.mtype = RequestVoteResponse /\ m.mvoteGranted
Counts(i, j) == state[i] # Follower /\ j \in votesGranted[i]
HasVoted(j, term, i) == term <= currentTerm[j] /\ (term = currentTerm[j] => votedFor[j] = i)

Elections ==
    /\ \A i \in Server : state[i] = Leader => votesGranted[i] \in Quorum
    /\ \A i, j \in Server : Counts(i, j) => HasVoted(j, currentTerm[i], i)
    /\ \A i, j, k \in Server : Counts(i, j) /\ Counts(k, j) /\ currentTerm[i] = currentTerm[k] => i = k
    /\ \A m \in DOMAIN messages : IsGrant(m) =>
        /\ HasVoted(m.msource, m.mterm, m.mdest)
        /\ \A i \in Server : Counts(i, m.msource) /\ currentTerm[i] = m.mterm => i = m.mdest
        /\ \A n \in DOMAIN messages : IsGrant(n) /\ n.msource = m.msource /\ n.mterm = m.mterm => n.mdest = m.mdest

Replicates(i, term, index) ==
    /\ term <= currentTerm[i]
    /\ term = currentTerm[i] => state[i] # Candidate /\ (state[i] = Leader => index <= Len(log[i]))

\* A leader reads only entries that it has.
Indexes ==
    /\ \A i, j \in Server : 1 <= nextIndex[i][j] /\ (state[i] = Leader => nextIndex[i][j] <= Len(log[i]) + 1)
    /\ \A m \in DOMAIN messages :
        /\ m.mtype = AppendEntriesRequest =>
            0 <= m.mprevLogIndex /\ Replicates(m.msource, m.mterm, m.mprevLogIndex + Len(m.mentries))
        /\ m.mtype = AppendEntriesResponse /\ m.msuccess =>
            0 <= m.mmatchIndex /\ Replicates(m.mdest, m.mterm, m.mmatchIndex)
====
