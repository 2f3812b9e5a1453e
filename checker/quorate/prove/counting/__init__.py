"""Proofs about the sizes of sets, without sizes in the solver's queries.

`first_order` replaces each comparison of sizes by a formula about hidden quorums, and `plan.with_counting` gives a plan
the facts about these quorums that follow by arithmetic. Finite scopes need neither, because they count.
"""
