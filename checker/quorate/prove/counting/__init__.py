"""Proofs about the sizes of sets, without sizes in the solver's queries.

`first_order.py` replaces each comparison of sizes by a formula about hidden quorums, and `plan.add_counting_facts`
gives a plan the facts about these quorums that follow by arithmetic. Finite scopes need neither, because they count.

This follows Berkovits, Lazić, Losa, Padon and Shoham (2019): the protocol is proved in first-order logic from facts
about the intersections of quorums, and these facts are proved by arithmetic over the regions of a Venn diagram, as for
BAPA (Kuncak, Nguyen and Rinard, 2006). Here the user declares no thresholds: they are taken from the comparisons of
sizes in the spec. The candidate facts are a fixed list, about at most three quorums.

A comparison becomes "a quorum of this threshold is inside these sets", which is exact in both polarities. A threshold
is a normal form, so comparisons that are written differently share their quorums. Each fact is an obligation of its
own.

Quorums cannot relate a size to a variable. For this, one encoding of queries has sizes as integers (`differences`).
Others have all sums and sizes as integers, whatever their elements are (`sums`), or one integer for each control state
(`cells`). The facts of `finite_sets` are formulas that each encoding gets.
"""
