"""The choice of clauses that make the properties inductive in finite scopes. The entry point is `strengthening`.

Nothing here counts as a proof: the prover has the last word.
"""
