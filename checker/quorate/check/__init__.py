"""The command `check`: which engines search an instance, and when. The entry point is `instance.check_instance`."""
