"""The search near reachable states: it refutes the lemmas of a module without a translation and without a solver.

Random runs of the configured instance find the conjuncts that are false. Then a reachable state gets a few *edits*. If
all other conjuncts are still true, a short run goes on from there. A step that breaks one is a counterexample to
induction, and the edits are a fact that no lemma states yet. Finding nothing proves nothing.

The entry point is `answers`. `model` splits the properties into conjuncts, `stepper` evaluates them and counts the
work, `edits` changes states, `search` finds and shrinks failures, and `confirming` replays them with the reference.

A failure must not stop a proof that the solver would complete. The prover also knows the types and the lemmas of its
translation, so an edit only takes values that the same place has in reachable states. A proof ignores errors in unused
values, so the only error that counts here is a false assertion.

Specs do not have this search. It works on the words of the evaluator for modules, which needs no compiler, and is fast
enough for thousands of states. A spec has declared types and no translation, so its solver begins at once.
"""
