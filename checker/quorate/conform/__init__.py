"""Whether a recorded run is a behaviour of a spec. The entry point is `conformance`.

A trace drives the spec. `quorate conform` does not explore an instance. Each event determines a step, on an instance
that is as large as the trace requires, and only what the event leaves open is tried.

The search is depth-first, with memoisation. It first assumes that nothing happened except the events. If an event is
impossible, it tries the alternatives, the latest ones first. A step of a role uses only its node's fields and the
message that it handles, so most events of different nodes commute and one order of them is enough. If they share
variables, `match/slices.py` can reject a trace without trying all orders.
"""
