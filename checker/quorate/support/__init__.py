"""Tools without knowledge of specs: data classes (`frozen`), child processes (`processes`), and caches.

**One budget limits all work** (`budget.py`). Its time runs from when it is made, so parts of a job share it. A limit
raises `Stopped`, which is not an `Exception`. Only code that has a partial result catches it, and reports a `Cut`.
"""
