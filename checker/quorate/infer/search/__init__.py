"""The choice of clauses that make the properties inductive in finite scopes. The entry point is `strengthening`.

The results are candidates until the prover accepts them.
"""
