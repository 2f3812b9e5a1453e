"""The version of Quorate. It is not in the package's `__init__`, which imports the API and so all other packages."""

VERSION = "0.1.0"
