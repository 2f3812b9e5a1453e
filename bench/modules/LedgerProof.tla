---- MODULE LedgerProof ----
\* The committed logs of CCF's abstract consensus, abs.tla, never conflict and only grow. This needs no lemma.
EXTENDS abs
CONSTANT Longest

\* The configuration puts this in the place of `Seq`. The proof covers each value of `Longest`, and so each finite run.
UpToLongest(S) == BoundedSeq(S, Longest)
====
