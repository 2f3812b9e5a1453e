"""From a `Model` to a `Translation`: typed terms, statements and properties.

Types come from abstract interpretation. The type of a variable is the join of all that is assigned to it, so the whole
model is translated again and again, until no type changes. Only the terms of that last pass are used.

`translation` runs the passes. Each package imports only those before it in this list:

* `typed/` has the types, terms and statements.
* `operations/` builds terms for sets, functions, numbers and folds.
* `expressions/` translates the formulas and actions of a module.
* `behaviour/` translates the initial predicate, the next-state action, fairness and properties.
"""
