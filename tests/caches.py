"""Cache directories for tests that must not see the results of other tests."""

import shutil
from pathlib import Path

from quorate.support.cache_directory import directory


def without_results(place: Path) -> str:
    """Return a value for `QUORATE_CACHE`. A new cache shares only compiled code and the tables of the parser."""
    if not place.exists() and (native := directory("native")):
        place.mkdir(mode=0o700)
        (place / "native").symlink_to(native)
        for tables in native.parent.glob("grammar-*.bin"):
            shutil.copy(tables, place)
    return str(place)
