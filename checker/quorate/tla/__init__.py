"""Checks a TLA+ module with its TLC configuration, or imports it as the text of a spec. No engine knows this package.

`modules` and `configuration` read the files, and `resolve/` makes one tree of them. `direct/` runs that tree as a model
of the kernels in `native/`. For an import, `translate/` gives it types and statements, and `write/` prints the spec.
The elaborator then checks that text like any other.

None of these is trusted. `reference/` evaluates the module on its syntax tree, with its own resolution of names, and
replays each counterexample. `comparison` tests each translation against it, and `importer` joins the parts.

**Words have the ranks that TLC gives them** (`word_order.py`), so `CHOOSE` takes TLC's value. The library has other
texts than TLC's, so the words of TLC's modules are recorded. A tie makes the result unknown unless its order is known
(`doubts.py`). After any tie under a declared symmetry, the search is repeated without it. A view is tested by a short
search without it (`direct/search/views.py`). `quorate tlc` does neither.

**Guesses cause errors, and not verdicts.** The importer guesses ranges, that arguments are defined, and that no
`CHOOSE` has a tie. A wrong guess makes the spec undefined in a state. If the reference evaluator has a value there, the
importer corrects the guess, and searches again. The translator and the evaluator share only the parser, the library of
modules, and the values with their rule for comparisons (`incomparable.py`).
"""
