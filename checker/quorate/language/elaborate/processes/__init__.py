"""Processes, calls, and procedures with results: sequential code as ordinary steps, variables and messages.

`bodies` turns statements into a `graph` of blocks, in which procedures with pauses or results are inlined. A step is
the part of this graph from one of the `pauses` to the next. `storage` gives a thread a field for each local that a
later step reads, `steps` makes the actions, and `late_requests` are messages. `ir.processes` describes the result.

A reply is never merged with its procedure, because other steps can come between them.
"""
