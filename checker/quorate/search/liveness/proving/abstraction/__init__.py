"""A finite graph for a system whose counters and messages have no bounds. The entry point is `check.try_abstractions`.

A *counter* has an unbounded type, or an order that is not of nodes. An abstract state keeps only the order of its
numbers, and their small differences (`layouts`). The interpreter takes the steps, with numbers that split into cases
where a comparison needs it (`zones`, `evaluation`, `steps`). Some messages are part of the state, and all others are in
its *may-set*, which only says what may be in transit (`network`). Each real run has a counterpart in the `graph`, and
`cycles` shows that no counterpart of a fair run misses the goal. A failure proves nothing.

For example, a lease ends at `expires := now + 2`. The states with (`now`, `expires`) at (5, 7) and at (90, 92) are one
abstract state: `expires` is 2 above `now`. Fair ticks take it to "1 above" and to "equal", so each lease ends.

The interpreter takes the steps, so most constructs need no rule of their own. A rewriting of the spec could use
generated code, but needs a case for each use of a counter. The may-set keeps the graph small enough for Python.
"""
