"""A model in C that is compiled once for all specs, so that a search begins at once. The entry point is `engine`.

It implements `runtime/model.h`, and so shares the search, symmetry and liveness with generated code. `program`
translates the typed form to a graph of operations, which `runtime/` evaluates on one thread.

* Statements run from top to bottom, as in the interpreter. Branches stay branches, and calls stay calls.
* Each compound value is stored once, and has a number of 32 bits. So there are no capacities, and the result of a loop
  is cached by the few numbers that it reads.
* If a value does not fit, or the search is long, the evaluator gives up. The next engine then starts again.

The counts and the lengths of shortest runs equal those of generated code. It may choose another run of that length.
"""
