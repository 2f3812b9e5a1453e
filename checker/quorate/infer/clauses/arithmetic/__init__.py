"""Candidate lemmas about integers. The entry point is `relations.Relations`.

`quantities` lists the counters, times, sizes and sums of a spec. `relations` fits equations and bounds to their values
in the sampled states, as the Daikon invariant detector does.
"""
