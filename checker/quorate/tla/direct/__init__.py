"""Checks a module of TLA+ without a translation to a spec: no types, no ranges, and no wait for a compiler.

The entry point is `check`, which starts `search/stages`. The packages are in the order of the stages:

1. `model/` expands the resolved expressions into one graph of operations, with the parts of the configuration.
2. `encoding/` writes that graph as a program for the C code in `runtime/`, a model for the kernels of `native/`.
3. `evaluator/` loads the program. During a long search, it replaces parts of it by the C that `compiler/` writes.
4. `search/`, `disk/` and `walks/` run the kernels, or take single steps.
5. `results/` makes the verdict. After it, `disabled` refuses a module whose `UNCHANGED` always disables an action.

`near/` searches for counterexamples to induction, before a proof.

The C code is not trusted. The reference evaluator repeats each counterexample, and tests each "holds" on a sample.
It also searches an `ordered` model, whose steps draw random values or write files.

Types and ranges would have to be guessed, so the evaluator has neither. It is compiled once for all modules.

In `model/`, equal terms are one node, actions become statements in TLC's order, and a test of membership lists no set.

Values are interned, so each is one word, and a memo is keyed by the words that its node reads. A declared symmetry is a
view, so a stored run is never renamed. A temporal formula becomes queries about the graph of fair runs, which is built
on the states of the search for safety. One that fits no query gets an automaton, and a search of its own.
"""
