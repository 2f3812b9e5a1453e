---- MODULE AbstractRaftProof ----
\* State machine safety of the abstract Raft in Scimitar's benchmarks. The lemmas with `H_` are its authors'.
EXTENDS AbstractRaft

ASSUME InitTerm \in Nat

SameTermSamePlaces == \A s, t \in Server : \A i \in DOMAIN log[s], k \in DOMAIN log[t] :
    k <= i /\ log[s][i] = log[t][k] => log[s][k] = log[t][k]

Lemmas ==
    /\ SameTermSamePlaces /\ H_CommittedEntryIsOnQuorum /\ H_LaterLogsHaveEarlierCommitted /\ H_LeaderCompleteness
    /\ H_LogEntryImpliesSafeAtTerm /\ H_TermsMonotonic /\ H_QuorumsSafeAtTerms /\ H_PrimaryTermGTELogTerm
    /\ H_LogMatching /\ H_PrimaryHasOwnEntries /\ H_OnePrimaryPerTerm
====
