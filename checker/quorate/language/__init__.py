"""The language: from text to the typed form that all engines share. The entry point is `load.load`.

`passes/` changes that form for the engines, and `analyses/` answers questions about it.

* New words are soft keywords, so that they remain usable as names (`syntax/soft_keywords.py`).
* Extensions are combined before names are resolved. `extends` and `replace` are applied to syntax trees. So a variant
  of a protocol is explored, proved and shown like any other spec, and its declarations still refer to their own files.
* The elaborator moves or copies only total operands (`analyses.expressions.Totality`). The others are evaluated
  where the text has them, on every network. In a loop, an undefined element wins over a bound, so the order of
  elements hides no error.
* Few operations on values reach the engines. Sums, filters and sends to bags are folds. An enum with fields is a record
  with a case and optional fields. An assignment to many nodes is a map. A recursion is one expression inside its
  definition, so definitions have no cycles. A fold needs an ordered domain unless the order cannot matter, which keeps
  symmetry reduction sound.
* A sparse map is a set of entries. `load` rewrites the maps with large key types (`passes/sparse_maps/`), so searches
  need no new operation. Proofs, refinements and editors start from `LoadedSpec.written`, in which every map is total.
* Sorts have no literals, except for the only node of a single role. So states that differ only in the names of elements
  behave alike, unless the constants or quorums of an instance distinguish them, or a `choose` does
  (`analyses/first_elements.py`). Quorate finds the sorts for which symmetry reduction is correct.
* Ghost state is checked. Guards, other state and `reachable` properties cannot read it. So an exploration can omit it
  if it checks no property about it. `passes/history.py` keeps the parts of its updates that can be undefined, and
  `analyses/ghost_start.py` has the condition that it excludes no initial state.
* A private proof changes no meaning. Before a proof, `private_proofs.py` compares the typed form with that of an empty
  extension of the file.

**Few kinds of properties reach the engines.** A refinement becomes a step property and invariants. An `assert` is a
partial operation, or, with a name in an `after` block, a lemma about a ghost variable. A constraint is a bound, like
`messages <= n`: engines check the steps and states that it cuts off, but do not store them.

**Orders are finite in instances, and the report says so.** A step that needs an element past the end is disabled. If
users wrote these bounds into guards instead, the proved protocol would have them, too.

**An unbounded type is a range that ends at a hidden constant** in proofs too, so finite states can test them.

**Errors are values.** A stage collects all errors that it finds, with positions and suggestions, and raises them
together as a `SpecError`. Each code has a page, and a test runs the examples on it.
"""
