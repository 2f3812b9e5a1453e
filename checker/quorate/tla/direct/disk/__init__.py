"""The search for safety on disk, with its checkpoints.

**On disk, a state is flat** (`flat.py`): bytes that spell out its values. A shared numbering of values would be
smaller, but would need agreement among the shards, and a heap that only grows. With flat states, each shard empties its
heap when that is full. Files are sorted by the view, if there is one. A checkpoint also has the ties so far, because
they can break a symmetry. A search begins in memory, and copies its levels into checkpoints (`checkpoints.py`). The
copies have no links to their parents, because a flat state has another hash.
"""
