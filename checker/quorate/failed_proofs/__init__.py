"""Searches for a real run after a proof has failed. The entry point is `suspects`.

A counterexample to induction may be unreachable. Short searches and hunts in `growing` instances look for a run that
violates the property, or that explains why the proof cannot succeed.
"""
