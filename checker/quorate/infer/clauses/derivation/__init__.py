"""Candidate lemmas that are derived from the steps of a spec. The entry point is `candidates.derived_clauses`.

An *antecedent* is what a write leaves behind: a sent message, a member of a set, or an entry that is not initial. Most
routine lemmas have the form `antecedent => fact`, where the fact was true at the write and has stayed true.

1. `steps` turns each control path into `facts` about its guards and writes.
2. `chaining` adds what the lemmas so far say about the antecedents that the step reads.
3. `projection` restates the facts in the keys and fields of the antecedents that the step writes.
4. `rules` weakens each fact until it is true in the sampled states.

This approximates strongest postconditions. It is not sound, and need not be: it confuses the states before and after a
step, and drops premises. The sample removes most wrong guesses, and the prover checks the rest.
"""
