"""Test scenarios for implementations, for `quorate generate`. The entry point is `generation`."""
