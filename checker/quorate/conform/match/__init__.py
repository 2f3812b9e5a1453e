"""The search for steps that explain the events of a trace. The entry point is `search`."""
