"""Proofs for every size, by induction with an SMT solver. The entry point is `prove.prove`.

* One network for proofs. A proof replaces bags and queues by the set of all sent messages, and leaves out a step that
  reads them, unless this set only allows it more often (`language/passes/transit_reads.py`). In synchronous rounds, a
  proof uses the set of messages in transit, from which a received message may or may not be removed.
* Names in the logic are typed values (`logic/symbols.py`), and one printer gives each its own text. So a user's name
  cannot capture a bound variable, or mean a function of the solver.
* A formula has one meaning, as a goal and as a premise. Partial operations are total functions, and `max`, `min` and
  `choose` are choice functions with an axiom (`logic/choices.py`). Each clause is proved to be defined, by obligations
  that cannot assume it.
* A refinement proves the abstract spec first. It inherits an invariant if that proof covers it, all that it rests on,
  and that each step is defined and in range. Inherited invariants are hypotheses before a step but never after it,
  which would be circular. Other abstract properties may fail, because they can be true of the refining spec alone.
* Heuristics only choose. Finite scopes, in which a large set of messages is a few unknown ones, choose premises and
  find counterexamples. `solver/instantiation/` chooses terms for the variables of premises, and Z3 refutes these
  instances.
"""
