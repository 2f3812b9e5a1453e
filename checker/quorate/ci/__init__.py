"""Checks all specs of a project: settings, jobs, a cache of verdicts, and results.

`quorate ci` and the pytest plugin use this package. It does not print. Start at `plan`, and for TLA+ at `models`.
"""
