"""Model-guided quantifier instantiation, for obligations on which Z3's triggers give too many instances or too few.

The solver in `ground` sees no quantifier. While it has a `model`, `matching` finds the instances of universal `clauses`
that the model does not satisfy, and `search` adds a few. So a lemma about logs yields a new term only where a model
violates it. This is model-based instantiation, restricted to the terms that are relevant in the model.

Only `ground` is trusted. The other modules choose terms, and a wrong choice only costs time.
"""
