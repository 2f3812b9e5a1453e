"""Runs that the bounds of an instance hide: they use ever more elements of an order, timeouts, faults or messages.

`find` is the interface. A run is found in three steps:

1. A `graph` merges states with the same abstract state, so that steps which repeat up to a shift form a loop. It is
   explored `near` the initial states, or after the truncated runs of compiled code (`native/runtime/liveness/leads.h`).
2. `loops` lists its fair loops, and its states without a fair step. `approximate_runs` adds those of an
   over-approximation. These two steps are heuristic.
3. `confirm` has the interpreter repeat a loop with larger bounds. `forever` shows that this never ends if the rounds
   differ by a shift, and `growth` does so if numbers grow in another way.

For example, a step takes `view := view + 1`, and the leader is `view % 3`. The views 4 and 7 have the same abstract
state, so three steps form a loop. Twelve real rounds differ only by a shift of 3, and no formula can count further:
confirmed. With the guard `view < 20`, the loop ends, and the run is confirmed if it stops there without its goal, or
else refuted. With `view < 5000`, it is open.
"""
