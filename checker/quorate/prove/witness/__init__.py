"""Witnesses that a proof is not vacuous: the evidence for the side conditions of the `kernel`.

Contradictory assumptions prove everything. So a proof needs constants and an initial state that satisfy them (`start`),
and a proof of liveness also a run in which its premise and its assumptions become true (`runs`).

* Only the interpreter confirms a witness. Instances, finite scopes and the cache make `proposals`. A finite scope has
  only some sets and integers, so a contradiction can be true in it.
* If the interpreter confirms none, the solver may prove that one exists, for formulas that it reads exactly
  (`existence`).
* All work is counted, so the result does not depend on the machine.
"""
