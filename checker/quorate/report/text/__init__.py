"""Reports for the terminal. The entry point is `verdicts`."""
