"""The measurements behind docs/performance.md and README.md here, which have their commands. They are not distributed.

Times are CPU seconds. Compare only those of one run: `--baseline DIR` measures another checkout in turn with this one.
"""
