"""Checks a TLA+ module with its TLC configuration, or imports it as the text of a spec. No engine knows this package.

A `request` says what is wanted, and `loading` takes the first two steps of this way:

1. `read/` parses the files, and `pluscal/` translates an algorithm.
2. `resolve/` makes one tree of them, in which `mistakes/` finds what checks less than it seems to.
3. `direct/` runs that tree as a model of the kernels in `native/`, and `reporting/` completes the verdict.
4. For an import or a proof, `translate/` gives the tree types and statements, `write/` prints the spec, and
   `importing/` joins the two. The elaborator then checks that text like any other.
5. `proof_mapping/` says which constants a proof of such a spec covers, and turns its answers back into TLA+.

None of these is trusted. `reference/` evaluates the module on its syntax tree, with its own resolution of names, and
replays each counterexample. `importing/comparison.py` tests each translation against it. The evaluators share the
`values/`, the `library/` of modules, and the `effects/` of operators that reach outside of a state.

**Words have the ranks that TLC gives them** (`read/word_order.py`), so `CHOOSE` takes TLC's value. The library has
other texts than TLC's, so the words of TLC's modules are recorded. A tie makes the result unknown unless its order is
known (`reporting/soundness.py`). After a tie under a symmetry, the search evaluates the images of the state
(`direct/search/ties.py`). A view is tested by a short search without it (`direct/search/views.py`). `quorate tlc` does
neither.

**Guesses cause errors, and not verdicts.** The importer guesses ranges, that arguments are defined, and that no
`CHOOSE` has a tie. A wrong guess makes the spec undefined in a state. If the reference evaluator has a value there, the
importer corrects the guess, and translates again. The translator and the evaluator share only the parser, the library
of modules, and the values with their rule for comparisons (`values/incomparable.py`).
"""
