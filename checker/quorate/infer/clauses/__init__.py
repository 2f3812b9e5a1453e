"""Candidate lemmas: clauses that are false in a counterexample to induction, and true in sampled reachable states.

The entry point is `source.ClauseSource`. It has the clauses that `derivation/` finds in the steps, and it searches a
grammar or `causes/` for others. The search is one for minimal hitting sets; see runtime/hitting_sets.h.

* A *clause* is a universally quantified disjunction of literals. Its negation is a *cube*, a conjunction.
* A cube is *empty* if no sampled state satisfies it, for any choice of its variables.
* A *family* is an atom with *holes* for variables, and a *template* is the list of the variables of a clause.
* The *cost* of a clause grows with its length, and with how unusual it is for the spec (`grammar/`).
* A *block* has the tables of up to 256 states (`tables`), and a circuit (`gates`) evaluates an atom in all at once.
* *Work* is counted in operations and not in time, so that a seed gives the same clauses on each machine.

No solver is needed: one C core, compiled once, evaluates the atoms in states from random walks, in instances that are
chosen by rule. Most values of a counterexample are arbitrary, so it is varied at random first, and a literal costs more
for each variant that it does not fit. A wrong candidate costs time, never a verdict.
"""
