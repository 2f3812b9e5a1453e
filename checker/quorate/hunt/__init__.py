"""Random walks in compiled code, for instances that are too large to explore. See `hunt` and `sampling`.

A hunt is a sequence of independent `rounds`. A round keeps, for each of the `features` that it has seen, the cheapest
state that shows it, and starts short walks from the states of rare features. `runtime/` has these searches in C. It
does not depend on the model, and is compiled once; `walker` loads it together with the model.
"""
