"""The hashes of lines by which GitHub's code scanning matches alerts. Its uploader warns about any other value."""

import os
import re
from collections import Counter
from functools import reduce
from pathlib import Path

from quorate.source import has_spec_suffix, is_configuration, is_module
from quorate.support.checkout import why_forbidden

_WINDOW, _BASE, _END = 100, 37, 0xFFFF


def line_hashes(file: str) -> list[str]:
    """A value for each line of a spec, a module or a configuration, or none if it cannot be read.

    It is a polynomial hash of the next 100 units of UTF-16 besides blanks, and the number of that hash in the file.
    """
    if not (has_spec_suffix(file) or is_module(file) or is_configuration(file)) or not os.path.isfile(file):
        return []
    if why_forbidden(file):
        return []
    try:
        text = re.sub("[ \t]", "", Path(file).read_text(encoding="utf-8", errors="replace"))
    except OSError:
        return []
    units = [*memoryview(text.encode("utf-16")).cast("H")[1:], _END, *[0] * _WINDOW]
    seen: Counter[int] = Counter()
    found = []
    for start in (0, *(i + 1 for i, unit in enumerate(units) if unit == ord("\n"))):
        value = reduce(lambda total, unit: (total * _BASE + unit) % 2**64, units[start : start + _WINDOW], 0)
        seen[value] += 1
        found.append(f"{value:x}:{seen[value]}")
    return found
