---- MODULE AbstractRaftProof ----
\* State machine safety of the abstract Raft in Scimitar's benchmarks. All lemmas are its authors'.
EXTENDS AbstractRaft

ASSUME InitTerm \in Nat

Lemmas ==
    /\ H_UniformLogEntries /\ H_CommittedEntryIsOnQuorum /\ H_LaterLogsHaveEarlierCommitted /\ H_LeaderCompleteness
    /\ H_LogEntryImpliesSafeAtTerm /\ H_TermsMonotonic /\ H_QuorumsSafeAtTerms /\ H_PrimaryTermGTELogTerm
    /\ H_LogMatching /\ H_PrimaryHasOwnEntries /\ H_OnePrimaryPerTerm
====
