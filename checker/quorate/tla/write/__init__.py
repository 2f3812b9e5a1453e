"""From a `Translation` to the text of a spec, with the place in the module from which each line comes.

**An import writes text,** and not the typed form. So the elaborator checks it, a user can read it, and no engine knows
TLA+.
"""
