"""Files of histories as events. The entry point is `events.Log`."""
