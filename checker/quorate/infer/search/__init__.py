"""The choice of clauses that make the properties inductive in finite scopes. The entry point is `strengthening`.

The results are candidates until the prover accepts them.

Only clauses in unsat cores get obligations. A counterexample to induction adds candidates to a pool. A goal may assume
the whole pool in a finite scope, and keeps the cheapest part that suffices. Limits count counterexamples and solver
steps, so a seed repeats a search. Orders and sorts grow separately, because the SAT solver does not decide obligations
of Raft with three elements of both. The obligations that the prover leaves open start the next round.
`attempts` has the limits of each attempt in a round.

The search has a faster SAT solver of its own (`sat`). The prover keeps that of Z3, because its unsat cores select the
premises with which existing proofs succeed.
"""
