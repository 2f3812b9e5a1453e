"""The search over nodes and inboxes in C. The entry point is `engine.search`; `quorate.reduction` explains it.

It uses the functions of the plain model. A component is a mask over a packed state. Each action is rewritten for one
node and one message, and lowered as usual, so a new construct needs no code here. The search is compiled once for all
models, because it caches nearly all results of generated code.
"""
