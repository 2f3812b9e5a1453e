"""The reduced search: a search over the fields and inboxes of nodes, for properties of states and steps.

`polarity` and `locality` find which reductions a spec allows, `native` searches, and `engine` is the entry point.

The method is star-topology decoupled search (Gnad and Hoffmann, 2018): the search branches on the steps of a *centre*,
and keeps for each leaf, here a node, all states that it can reach alone. Our nodes also interact directly, by messages.
So a step of a node branches too, unless it is *silent*: it uses the centre at most to wait for messages, and
changes no inbox of another node.

It is combined with subsumption by larger inboxes, as for well-structured transition systems (Finkel and Schnoebelen,
2001), and with symmetry reduction (Ip and Dill, 1996). docs/reduction.md has the terms, and argues why no verdict
changes.
"""
