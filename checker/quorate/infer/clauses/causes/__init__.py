"""Clauses from the cause of a counterexample to induction.

The *cause* is a cube that is true in the counterexample, and with which the step breaks the goal. It is the case of the
weakest precondition that the state selects, as in the model-based projection of IC3. If the goal is an invariant, no
reachable state satisfies the cause, so some of its subsets are empty cubes. A cause has a few dozen literals where the
grammar has thousands, so the search reaches longer clauses.

`preconditions` makes the precondition, `selection` takes one case of it, `consequences` adds weaker literals, and
`candidates` turns the empty subsets into clauses.
"""
