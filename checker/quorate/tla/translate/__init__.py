"""From a `Model` to a `Translation`: typed terms, statements and properties.

Types come from abstract interpretation. The type of a variable is the join of all that is assigned to it, so the whole
model is translated again and again, until no type changes. Only the terms of that last pass are used.

`translation` runs the passes. Each package imports only those before it in this list:

* `typed/` has the types, terms and statements.
* `operations/` builds terms for sets, functions, numbers and folds.
* `expressions/` translates the formulas and actions of a module.
* `behaviour/` translates the initial predicate, the next-state action, fairness and properties. Its `provable` says
  which liveness a proof takes, and why that is sound.

**A recursion that is a fold loses its recursion in the translation** (`expressions/recursions.py`). A spec can write
`sum`, `max` and quantifiers directly, so the prover needs no induction over definitions.

**A proof abstracts what it does not support** (`behaviour/abstraction.py`). This happens after the last pass, so the
exact translation exists too, and is the one that is compared with the module.

**A type has all values that a term can have,** because formulas are folded by types. So a recursive type is refused. To
leave out its deep values instead would need a test at each fold. An operand that may have no value at all is put back
after the fold (`typed/definedness.py`). So `f[k] \\in Int` becomes `isDefined(f[k])`.

No type comes from `TypeOK`, which may be false.
"""
