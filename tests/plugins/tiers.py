"""Decides which tests run, from the files of the tests alone.

The quick tier has the modules of `tests/quick.txt`, without their `slow` tests. The commit tier has the other tests,
without those marked `costly` or `tlc`. The full tier has all tests. Shards split a tier among machines.
"""

import re
import zlib
from collections import defaultdict
from pathlib import Path

import pytest

QUICK_LIST = "tests/quick.txt"

WITH_GALLERY = "tests/gallery/test_specs.py"
"""This module reads the cached verdicts of `quorate ci`. Together they are the first shard."""

_QUICK = pytest.StashKey[set[str]]()


def quick_modules(root: Path) -> set[str]:
    return {line for line in (root / QUICK_LIST).read_text(encoding="utf-8").splitlines() if line.endswith(".py")}


def module_of(nodeid: str) -> str:
    return nodeid.partition("::")[0]


def function_of(nodeid: str) -> str:
    return nodeid.partition("[")[0]


def shard(text: str) -> tuple[int, int]:
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number, count


def pytest_addoption(parser: pytest.Parser) -> None:
    tiers = ["quick", "commit", "full"]
    parser.addoption("--tier", choices=tiers, help="default: quick, unless a path, -k or -m selects tests")
    parser.addoption("--shard", type=shard, default="1/1", metavar="K/N", help="run the part for machine K of N")


def pytest_configure(config: pytest.Config) -> None:
    option = config.option
    has_paths = config.args_source is not pytest.Config.ArgsSource.TESTPATHS
    if not (option.tier or has_paths or option.keyword or option.markexpr or config.getoption("lf", False)):
        option.tier = "quick"
    config.stash[_QUICK] = quick_modules(config.rootpath)


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if config.option.tier == "quick" and collection_path.match("test_*.py"):
        return collection_path.relative_to(config.rootpath).as_posix() not in config.stash[_QUICK] or None
    return None


@pytest.hookimpl(tryfirst=True)  # `-k` must not change which cases a sample has
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    number, count = config.option.shard
    chosen = {item for item in _select_tier(config, items) if _shard_of(item, count) == number}
    config.hook.pytest_deselected(items=[item for item in items if item not in chosen])
    items[:] = [item for item in items if item in chosen]


def _select_tier(config: pytest.Config, items: list[pytest.Item]) -> list[pytest.Item]:
    if config.option.tier == "full" or "tlc" in re.findall(r"\w+", config.option.markexpr):
        runnable = items
    else:
        runnable = [item for item in items if not item.get_closest_marker("tlc")]
    if config.option.tier == "quick":
        return [item for item in runnable if _is_quick(item)]
    if config.option.tier == "commit":
        return _sample_costly([item for item in runnable if not _is_quick(item)])
    return runnable


def _is_quick(item: pytest.Item) -> bool:
    return module_of(item.nodeid) in item.config.stash[_QUICK] and not item.get_closest_marker("slow")


def _sample_costly(items: list[pytest.Item]) -> list[pytest.Item]:
    """Return the items, with only `per_commit` evenly spaced ones of the `costly` cases of each function."""
    chosen, sweeps = [], defaultdict(list)
    for item in items:
        if marker := item.get_closest_marker("costly"):
            sweeps[function_of(item.nodeid), marker.kwargs.get("per_commit", 0)].append(item)
        else:
            chosen.append(item)
    for (_, size), cases in sweeps.items():
        chosen += (cases[index * len(cases) // size] for index in range(size))
    return chosen


def _shard_of(item: pytest.Item, count: int) -> int:
    if count == 1 or module_of(item.nodeid) == WITH_GALLERY:
        return 1
    return 2 + zlib.crc32(function_of(item.nodeid).encode()) % (count - 1)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if (tier := config.option.tier) in ("quick", "commit"):
        terminalreporter.line(f"This is the {tier} tier. CONTRIBUTING.md says how to run the other tests.")
