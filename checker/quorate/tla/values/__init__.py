"""The values of TLA+, which the evaluators and the translation share.

`forms` has their representation in Python and their order. `incomparable` finds the values that TLC cannot compare, and
`inexact` refuses the numbers of JSON that TLC would truncate.
"""
