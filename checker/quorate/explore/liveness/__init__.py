"""Liveness properties of an instance: whether a fair run violates them. The entry point is `check`.

It builds the graph of the instance without its other properties, and thus without ghost state. A step that a bound
disables counts as enabled but is never taken. The interpreter replays a run that is found, and checks again that its
loop is fair.

On fair-lossy links, the graph has a state for each subset of the messages in transit. "No loss from some point on"
would need fewer states, but it accepts a retry with ever new ballots, which such a link can lose every time.
"""
