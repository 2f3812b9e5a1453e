"""The search for the lemmas that a proof by induction lacks. The entry point is `repair.repair`.

`clauses/` proposes formulas that are true in the states of small instances, `search/` selects those that make the
properties inductive, and `text/` writes them into the spec. The ordinary prover then proves that text.

The method is inductive strengthening with candidates that are true in reachable states, as in endive (Schultz, Dardik
and Tripakis, 2022): each counterexample to induction selects lemmas that exclude it. Like DistAI (Yao et al., 2021), it
tests candidates in sampled states of small instances. Unlike both, it lists only the candidates that come from the
steps. If none of these excludes a counterexample, it searches a grammar for the cheapest ones that do.
The user gives no predicates or templates, but can give `guesses`, which are the first candidates.
"""
