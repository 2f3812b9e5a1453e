"""Finds, without a search, legal TLA+ that checks less than its author thinks.

`updates` reports each `EXCEPT` that changes nothing, with the `shapes` of values that `flow` computes. `unchanged`
reports the actions that change a variable and leave it `UNCHANGED`, and `changes` decides whether the change is
certain. `suspects` has the tests with which a search turns the warnings of both into errors. `idle_parts` has TLC's
other warnings, and `finding` runs all of them.

**An error needs a proof.** Each analysis gives a warning, or nothing, for a form that it does not know.
"""

MISTAKE_CODES = frozenset(f"Q{number}" for number in (1140, *range(1150, 1160)))
"""As warnings, these do not make a result unknown, and TLC checks the same model."""
