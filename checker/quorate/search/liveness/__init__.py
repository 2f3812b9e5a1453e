"""Liveness properties of an instance: whether a fair run violates them. The entry point is `check`.

It builds the graph of the instance without its other properties, and thus without ghost state. A step that a bound
disables counts as enabled but is never taken. The interpreter replays a run that is found, and checks again that its
loop is fair.

On fair-lossy links, a run records the messages in transit. The graph usually has only those of the last step
(`resent.py`). Conditions of fairness on edges would need no such state at all, but each search, with symmetry and in
hunts, would have to know them. "No loss from some point on" would accept a retry with ever new ballots, which such a
link can lose every time.

* Liveness is separate. `Spec.properties` has only properties of states and steps, and `Spec.liveness` the others. So an
  engine cannot mistake one for the other. A verdict lists those that its engine does not check as undecided. Liveness
  also has its own state graph, so it does not change the number of states. Only that graph has observers, the losses of
  fair-lossy links, and the step that ends the faults of a round. There, several fairness conditions are copies of an
  action, and `assuming always eventually` is weak fairness (`language/passes/recurrences.py`).
* A bound can hide a violation, and the end of an order can make a run look fair. `proving/` tries to show that a
  property also holds beyond the bounds. `disproving/` looks for runs there, and classifies each suspected run.
* Fairness has one definition. A hunt samples a subgraph, in which a fair step that leaves it is enabled and never
  taken. The search for fair runs and their classification are those of `check`.
"""
