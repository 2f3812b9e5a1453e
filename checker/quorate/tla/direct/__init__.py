"""Checks a module of TLA+ without a translation to a spec: no types, no ranges, and no wait for a compiler.

The entry point is `check`, which starts the `searches`. The packages are in the order of the stages:

1. `model/` expands the resolved expressions into one graph of operations, with the parts of the configuration.
2. `encoding/` writes that graph as a program for the C code in `runtime/`, a model for the kernels of `native/`.
3. `evaluator/` loads the program. During a long search, it replaces parts of it by the C that `compiler/` writes.
4. `search/`, `disk/` and `walks/` run the kernels, or take single steps.
5. `results/` makes the verdict.

The C code is not trusted. The reference evaluator repeats each counterexample, and tests each "holds" on a sample.
It also searches an `ordered` model, whose steps have effects.
"""
