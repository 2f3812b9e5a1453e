"""Reports for other programs, with one module for each format. `json` can also be read back, and `cache` stores it.

Each format is a function of the whole `Report`. Formats that list problems use `findings`, and those that list tests
use `cases`. Both guarantee that only a success looks like one.
"""
