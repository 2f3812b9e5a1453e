"""Checks a module of TLA+ without a translation to a spec: no types, no ranges, and no wait for a compiler.

`lowering` expands the resolved expressions into one `graph` of operations, and `statements` finds the assignments in
actions. `system` has the parts of a configuration as nodes of that graph. `program` writes them for the evaluator in
`runtime/`, a model for the kernels of `native/`, and `runtime` loads it. `safety`, `disk`, `liveness` and `hunting` run
these kernels for the `searches`, and `stepping` takes single steps. During a long search, `acceleration` replaces parts
of the evaluator by the C that `compiler/` writes.

This code is not trusted. The reference evaluator repeats each counterexample in `replay`, and tests each "holds" in
`sampling`. The entry point is `check`.
"""
