"""From an instance to C: lowering, optimisation and printing. The entry point is `program`.

`lower/` turns each expression into a term of a small immutable tree (`code_tree`), without regard to speed. `optimise/`
is a sequence of functions from tree to tree, each tested on its own. `print_c` writes the result.

An operation that may be undefined is a test that leaves the step. So the order of terms is the order in which errors
are found, and passes move only what cannot fail. All that may fail in the operands runs before the operator, and no
result depends on the implicit conversions of C.
"""
