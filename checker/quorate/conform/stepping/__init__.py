"""Single steps of a spec, and why a step is disabled. The entry point is `single_step`.

Statements use the interpreter's own code. Quantifiers and maps have a faster evaluation that considers only relevant
elements. Tests compare both on every spec, state by state.
"""
