"""Searches beyond an instance that holds, because many bugs need one more crash or term. The entry point is `search`.

`instances` chooses the larger instances. `dependence` finds the sizes that a design may rely on. `runs` rejects a run
that is due to the end of an order or a sort, and finds the least settings for any other.
`work` has the costs by which the short look is limited.
"""
