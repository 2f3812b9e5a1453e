"""Runs that the bounds of an instance hide: they use ever more elements of an order, timeouts, faults or messages.

`search` looks for steps that can repeat, `unrolling` repeats them in a larger instance, and `forever` decides whether
that can go on without end. `find` is the interface. The search begins in the initial states, or at the end of a lead
from compiled code (`native/runtime/liveness/leads.h`).
"""
