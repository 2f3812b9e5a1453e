"""Tries to refute what a proof has left open, by a search for a real run. The entry point is `suspects`.

A counterexample to induction may be unreachable. Short searches and hunts in `growing` instances look for a run that
violates the property, or that explains why the proof cannot succeed.

**A failed proof gets only brief searches.** A hunt tries growing instances, also after a false lemma. Unproved liveness
is checked on the declared instances, up to 20,000 states and 15 seconds, unless one expects its violation. Suggested
lemmas get eight seconds. In `infer`, the hunt gets a fifth of the time, once the search has failed or has run for half
a minute. New lemmas are proved again with two other seeds.
"""
