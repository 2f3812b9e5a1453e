"""The operators of TLC's library that reach outside of a state: files, variables, statistics, registers and chance.

`operators` lists them. A `host` serves them to both evaluators, within the limits of `access`. `json_values` converts
what they read and write, and `printing` has the output of `Print`. No translation has any of them.
"""
