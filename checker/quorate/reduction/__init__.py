"""The reduced search: a search over the fields and inboxes of nodes, for properties of states and steps.

`polarity` and `locality` find which reductions a spec allows, `native` searches, and `engine` is the entry point.
"""
