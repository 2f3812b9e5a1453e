"""The search in compiled C: a compiler, its runtime, and states on disk. The entry point is `engine`."""
