"""Passes that make a system finite, and lose none of its fair runs. `search.liveness.proving.over_approximation` uses
them.

Each takes a result of `prepare_for_liveness` with one property. Each fair run that violates the property has a
counterpart in the result, which can have other runs too. A pass that does not apply returns the spec itself.
"""
