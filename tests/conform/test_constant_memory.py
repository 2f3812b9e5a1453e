"""Memory does not grow with the length of a trace."""

import gc
import gzip
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.language.ir import Spec
from quorate.verdict import Conforms

from tests.catalogue import THOROUGH
from tests.conform.checking import HEAD, journal, share, store, text, write

pytestmark = pytest.mark.slow


def growth(spec: Spec, lines: Iterable[str], path: Path, first: int, last: int, window: int) -> int:
    """The growth of memory between two events: in allocated blocks, and in items of lists, sets and dictionaries."""
    sizes: dict[int, int] = {}

    def measure(done: int, _: int) -> None:
        if done in (first, last) and done not in sizes:
            gc.collect()
            items = sum(len(each) for each in gc.get_objects() if type(each) in (list, set, dict))
            sizes[done] = sys.getallocatedblocks() + items

    with gzip.open(path, "wt", compresslevel=1) as file:
        file.writelines(lines)
    assert conform(spec, [str(path)], None, ConformanceOptions(window=window), measure).answer is Conforms.YES
    return sizes[last] - sizes[first]


@pytest.mark.costly
def test_memory_does_not_grow_after_100_000_events(tmp_path: Path) -> None:
    """To save time, the spec is small, and most events change nothing once the window is full of entries."""
    last = 1_000_000 if THOROUGH else 300_000

    def lines() -> Iterator[str]:
        yield text([HEAD])
        for i in range(1, 20_020 + (last - 60_000) // 100):
            yield text([write(i), share(i), store(i)]) + '{"node": "a", "action": "tick"}\n' * (97 * (i > 20_000))

    assert growth(journal(), lines(), tmp_path / "log.gz", 100_000, last, 20_000) < 5000
