"""The preload for Python. This directory comes first in a node's `PYTHONPATH`, so it must have no other modules."""
