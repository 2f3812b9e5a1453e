"""The search over nodes and inboxes in C. The entry point is `engine.search`; docs/reduction.md explains it."""
