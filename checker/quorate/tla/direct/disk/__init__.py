"""The search for safety on disk, with its checkpoints."""
