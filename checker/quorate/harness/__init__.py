"""`quorate test`: runs the nodes of a program as processes on a simulated clock, and judges each run with the spec.

`system` reads the nodes and their possible faults from the spec, and `drawing` makes the `plan` of a seed.
`simulation` carries it out with each `node` as a process, while a `storm` adds to it. `steps` turns the inputs and
outputs into a trace, and `judge` checks it. `campaign` does this for many seeds in a `pool`, and `reduction` shrinks
the first failure.

Only one node runs at a time, so each output has a known cause, and a plan gives the same run again. Programs and glue
run only in workers, which end all their descendants after each run and when their parent is gone.
"""
