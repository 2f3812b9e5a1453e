"""The version of Quorate. The package's `__init__` cannot own it, because that imports the API, and so everything."""

__version__ = "0.1.0"
