"""Proofs of modules in the user's terms. The prover sees only the translation, and these files undo it.

`printer` writes formulas of the translation as TLA+, after it has given their quantifiers `finite_domains` and has
replaced their `options` by the module's `notations`.
`instances` gives the states of a counterexample their constants
and replays its run, `verdicts` puts a whole verdict into the module's words, and `scope` says what a proof covers.
"""
