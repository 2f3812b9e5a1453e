"""The version of Quorate. `setup.py` derives it from git, and writes it into `version.txt` beside this module."""

import os

WITHOUT_GIT = "0.1.1.dev0"
"""The version of sources that were not built, or not in a checkout. Without a tag, commits are counted from it."""

try:
    with open(os.path.join(os.path.dirname(__file__), "version.txt"), encoding="ascii") as _file:
        __version__ = _file.read().strip()
except OSError:
    __version__ = WITHOUT_GIT
