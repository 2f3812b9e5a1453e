"""Runs that the bounds of an instance hide: they use ever more elements of an order, timeouts, faults or messages.

`find` is the interface. A run is found in three steps:

1. A `graph` merges states with the same `outline`, so that steps which repeat up to a shift form a loop. It is explored
   `near` the initial states, or after the `leads` of compiled code (`native/runtime/liveness/leads.h`).
2. `loops` lists its fair loops. These two steps are heuristic.
3. `confirm` has the interpreter repeat a loop with longer orders, and `forever` decides whether that never ends.
"""
