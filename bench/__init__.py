"""Measurements of the native engine against other explicit-state model checkers on the same state graphs.

Run it with `python -m bench`. It is not part of the distribution. `python -m bench.runs` checks the example programs in
`models/` instead, and `python -m bench.proofs` measures proofs.
"""
