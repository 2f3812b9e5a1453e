"""From log files to events. The entry point is `events`; `formats` lists the adapters for other logs."""
