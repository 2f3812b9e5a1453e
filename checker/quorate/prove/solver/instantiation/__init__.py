"""Model-guided quantifier instantiation, for obligations on which Z3's triggers give too many instances or too few.

The solver in `ground` sees no quantifier. While it has a `model`, `matching` finds the instances of universal `clauses`
that the model does not satisfy, and `search` adds those with the oldest terms. So a lemma about logs yields a new term
only if the existing ones give no contradiction. The method combines model-based, conflict-based and enumerative
instantiation.

Only `ground` is trusted. The other modules choose terms, and a wrong choice only costs time.
"""
