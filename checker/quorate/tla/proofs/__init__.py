"""Proofs of modules in the user's terms. The prover sees only the translation, and these files undo it.

`instances` gives the states of a counterexample their constants and replays its run, `verdicts` puts a whole verdict
into the module's words, and `scope` says what a proof covers.

`printer` writes formulas of the translation as TLA+. Before that, `expansion` removes what the module has no name for,
quantifiers get `finite_domains`, and `options` become `module_terms` in the module's `notations`.
"""
