"""Proofs of liveness properties by rankings. Start at `obligations`.

The obligations follow the classical rule for justice (Manna and Pnueli), but the user writes only finite sets. Which
steps are helpful is computed: that a fair step is enabled, and makes a set smaller with each outcome, is a formula over
the state before it. So it can also be stated about the state after another step.

* `fair_steps` says which steps may help, with each network and with unbounded types. A proof leaves out those that do
  not stay helpful (`interference`).
* A step can help by reaching the goal only if it writes nothing that the ranking reads. This keeps formulas small.
  So do `footprints`, which tell the labels of a program counter apart.
* A step past the end of an order counts as enabled and is never taken, as in an instance. An axiom that orders have no
  end would contradict each finite scope. Instead, the solver gets only facts that are true of the natural numbers
  (`orders`). `analyses.finiteness` accepts a set only if the form of its condition makes it finite there.
* The interpreter confirms counterexamples to these obligations. It computes the sets and the helpful steps of a state
  itself, without the formulas.
"""
