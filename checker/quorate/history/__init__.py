"""Whether the operations of clients are consistent. The entry point is `check`."""
