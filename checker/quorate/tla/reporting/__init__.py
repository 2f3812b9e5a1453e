"""Completes the verdict about a module, whichever evaluator has searched it.

`shown`, `clauses`, `slicing` and `watching` put its runs into the words of the module. `expectations` compares it with
the settings. `weak_claims` and `soundness` limit what it claims.
"""
