"""The search for the lemmas that a proof by induction lacks. The entry point is `repair.repair`.

`clauses/` proposes formulas that are true in the states of small instances, `search/` selects those that make the
properties inductive, and `text/` writes them into the spec. The ordinary prover then proves that text.
"""
