"""The measurements behind docs/performance.md, which has their commands. They are not part of the distribution.

Times are CPU seconds. Compare only those of one run: `--baseline DIR` measures another checkout in turn with this one.
"""
