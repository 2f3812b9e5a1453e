"""The operators of TLC's library that reach outside of a state: files, variables, statistics, registers and chance.

`operators` lists them. A `host` serves them to both evaluators, within the limits of `access`. `json_values` and
`binary_values` convert what they read and write, and `printing` has the output of `Print`. No translation has any.

**What a module reads is constant data,** from a host that both evaluators share. A number that TLC would cut is a value
of its own, which can be stored and sorted, but is undefined as an operand. A search can repeat most `draws` of an
action. A step that has another one or writes files cannot be repeated, so the reference evaluator searches such a model
(`tla/direct/search/by_reference.py`). There, and in assumptions and postconditions, it also flags values of
different kinds, as the evaluator does elsewhere.
"""
