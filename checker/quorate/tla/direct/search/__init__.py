"""Searches of all states in memory, for safety and for fair runs, with symmetry and coverage.

The entry point is `stages`. A `task` says what a search for safety must find out, and a `plan` which reductions it has.
`loaded` prepares the two for the evaluator, and `once` runs them. `by_reference` searches without the evaluator in C.

**A symmetry that nobody declared begins between two levels** (`orbits.py`). The levels so far consist of whole orbits,
so nothing starts again, and a short check pays nothing. A view would need another kernel from the start. From then on
the search stores renamed states, and counts their twins. A run is renamed back before it is replayed.
The graph of fair runs is unfolded from the stored states, so it has all states again (`unfolding.py`).
"""
