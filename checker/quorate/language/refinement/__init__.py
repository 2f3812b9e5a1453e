"""Refinement: turns the claim that a spec implements another one into ordinary properties. See `elaboration`.

These are a step property, an invariant about the initial states, and the abstract properties over the images of the
abstract variables. The user names no abstract step, because a choice that an abstract action stores is read from the
image after the step.
"""
