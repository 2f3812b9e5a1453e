"""Writes C for a loaded program. Its functions replace those of some nodes, also while a search runs.

Values stay the evaluator's untyped words. Names and primed variables become locals, equal terms are computed once, and
it is known which variables have values, so `UNCHANGED` costs nothing. The code has the evaluator's values, order of
steps, failures and flags, and shares its memos. It handles only common cases, and leaves all others to
`services.h`. A node that is on no list of `terms`, or that `profile` finds to be rare, is left to the
evaluator, which calls back for its parts. From such a statement on, the evaluator finishes the step.

`terms` reads the program, and `code` collects lines of C. Each of `values`, `formulas` and `steps` adds the rules for
one kind of node to the writer before it. The entry point is `entries`.
"""
