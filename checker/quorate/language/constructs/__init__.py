"""Allowlists of the constructs of the typed form.

Each engine, and each analysis on which a "holds" rests, has an `Allowlist` that is made of `groups`. It steps aside if
a spec has anything else. So a new class, field, kind or operator is refused until it is named.
"""
