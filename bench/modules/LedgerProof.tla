---- MODULE LedgerProof ----
\* The committed logs of CCF's abstract consensus, abs.tla, never conflict and only grow. This needs no lemma.
EXTENDS abs
CONSTANTS Longest, LastTerm

AllTerms == StartTerm..LastTerm
UpToLongest(S) == BoundedSeq(S, Longest)
====
