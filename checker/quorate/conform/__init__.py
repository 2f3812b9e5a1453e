"""Whether a recorded run is a behaviour of a spec. The entry point is `conformance`.

A trace drives the spec. `quorate conform` does not explore an instance. Each event determines a step, on an instance
that is as large as the trace requires, and only what the event leaves open is tried.
"""
