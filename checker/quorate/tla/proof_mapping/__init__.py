"""Maps between a module and the proof of its translation, which is all that the prover sees.

`instances` gives the states of a counterexample their constants and replays its run, `verdicts` puts a whole verdict
into the module's words, `scope` says what a proof covers, and `gaps` what it does not know. Its limits include the
`needed_facts` about constants that are not among the `implied_facts` of the assumptions.

`printer` writes formulas and rankings as TLA+. Before that, `expansion` removes what the module has no name for,
quantifiers get `finite_domains`, and `options` become `module_terms` in the module's `notations`.

**A module is proved as a spec** (`proof_driver/`), so it gets the same kernel and validation. This translation
guesses no range: `Nat` is a type whose bound is arbitrary, and `tla/translate/operations/numbers.py` says where that is
sound. A setting is a free constant, or else an assumption that the verdict names. The reference evaluator replays a
violation with the solver's constants. The samples for the comparison also come from the reference, because the direct
evaluator resolves names with the translator's code. A long comparison waits until the proof has something to claim. If
a proof fails with a set of strings or numbers as a sort, and a hunt finds no run, it is repeated with that set as
configured.

**A printed lemma must not widen the next translation** (`options.py`). Types follow from all terms of a module, also
from its lemmas. So the printer lets no two sentinels meet, and builds no record from the content of an option.
"""
