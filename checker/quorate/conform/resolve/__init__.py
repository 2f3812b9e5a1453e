"""From the names and values of a trace to those of a spec. The entry point is `events.EventResolver`."""
