"""Arguments that a property holds beyond the bounds of an instance. None of them can call it violated.

They apply if no run of the instance violates the property, and are tried in this order. Take a client that repeats a
request on a fair-lossy link, with `timeouts <= 2` and the property `eventually answered`:

1. `scope`: no bound stops a run before its goal. Here the limit stops the third attempt.
2. `over_approximation`: the property holds in a finite over-approximation, which has all runs of the real one. Without
the limit, the client still has few states, and each fair run is answered. This decides it. 3. `abstraction/`: the same
for counters that steps compare with each other. It is needed if the client waits for `now >= deadline` before each
attempt.

A proof for every size replaces the last two, if the caller has one (`Options.proved`).
"""
