"""Candidate lemmas: clauses that are false in a counterexample to induction, and true in sampled reachable states."""
