"""Reports for other programs, with one module for each format. `json` can also be read back, and `cache` stores it."""
