"""Drives the proof of a file. Each caller gets a `prover.Prover`, from `specs` or from `modules`.

`prove` decides whether one spec is proved. This package has the steps around that: the hunt and the advice after a
failure, the search for lemmas, and for a module its `translation` and the choice among its `scopes`. A caller follows
the work through an `Observer`, so no call goes back up into a command.
"""
