"""Completes the verdict about a module, whichever evaluator has searched it.

`shown`, `clauses`, `slicing` and `watching` give its runs their values in TLA+, failing clauses, key steps and watched
expressions. `expectations` compares it with the violations that the settings expect. `weak_claims` marks the results
that depend only on the initial states, and `soundness` makes those unknown that may be wrong.
"""
