"""Refinement: turns the claim that a spec implements another one into ordinary properties. See `elaboration`."""
