"""The search for the `proof` of a liveness property: its ranking, its `while`, and its hints.

`sample` has steps of small instances between the premise and the goal. `vocabulary` takes formulas from the types and
steps of the spec, and `candidates` makes sets of them. `condition` and `search` select those that fit the sample, and
`text` writes the proof. `holders` guesses lemmas about locks. Nothing here is trusted: the prover gets that text, like
one that a user wrote.

The ranking is built as in the synthesis of lexicographic ranking functions (Alias, Darte, Feautrier and Gonnord, 2010),
but from sets: take one that no remaining step enlarges, and drop the steps that shrink it.
"""
