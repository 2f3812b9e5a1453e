"""Decides which tests run: the quick tier, which `tests/quick.txt` lists, or the long tier, which is all the rest.

The long tier can be split into shards for several machines, and `rotations.py` spreads parts of it over commits.
`changes.py` adds the tests of changed files to a rotation.
"""

import re
import zlib
from pathlib import Path

import pytest
from xdist.workermanage import WorkerController

from tests.plugins.changes import EXTRA_SECONDS, Changes, changed_tests, choose_tests, describe_choice, find_changes
from tests.plugins.durations import module_of, recorded, row_of
from tests.plugins.rotations import ROTATIONS, rotation, schedule

BUDGET = 55
"""The recorded CPU seconds of the quick tier. With its installation, it must end within two minutes on two cores."""

QUICK_LIST = "tests/quick.txt"

WITH_GALLERY = "tests/gallery/test_specs.py"
"""This module reads the cached verdicts of `quorate ci`. Together they are the first shard."""

_QUICK = pytest.StashKey[set[str]]()
_CHANGES = pytest.StashKey[Changes]()
_LEFT_OUT = pytest.StashKey[dict[str, int]]()


def quick_modules(root: Path) -> set[str]:
    return {line for line in (root / QUICK_LIST).read_text(encoding="utf-8").splitlines() if line.endswith(".py")}


def shard(text: str) -> tuple[int, int]:
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number, count


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", choices=["quick", "long"], help="default: quick, unless a path, -k or -m selects tests")
    parser.addoption("--shard", type=shard, default="1/1", metavar="K/N", help="run the part for machine K of N")
    parser.addoption("--rotation", type=rotation, metavar="HEX", help="run only the tests of this rotation")
    parser.addoption(
        "--changed-since", metavar="COMMIT", help="add the tests of changes to a rotation; if empty, of the last day"
    )


def pytest_configure(config: pytest.Config) -> None:
    option = config.option
    has_paths = config.args_source is not pytest.Config.ArgsSource.TESTPATHS
    if not (option.tier or has_paths or option.keyword or option.markexpr or config.getoption("lf", False)):
        option.tier = "quick"
    config.stash[_QUICK] = quick_modules(config.rootpath)
    if hasattr(config, "workerinput"):
        if changes := config.workerinput.get("changes"):
            config.stash[_CHANGES] = Changes(*changes)
    elif option.changed_since is not None:
        config.stash[_CHANGES] = find_changes(config.rootpath, option.changed_since)


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: WorkerController) -> None:
    """All workers of xdist must choose the same tests, even if a file changes while they start."""
    node.workerinput["changes"] = tuple(node.config.stash.get(_CHANGES, ()))


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: WorkerController) -> None:
    """Only the workers of xdist collect tests. One that has crashed has no output."""
    if (left_out := getattr(node, "workeroutput", {}).get("left_out")) is not None:
        node.config.stash[_LEFT_OUT] = left_out


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if config.option.tier == "quick" and collection_path.match("test_*.py"):
        return collection_path.relative_to(config.rootpath).as_posix() not in config.stash[_QUICK] or None
    return None


@pytest.hookimpl(tryfirst=True)  # `-k` must not change which cases a rotation has
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    option = config.option
    number, count = option.shard
    with_tlc = "tlc" in re.findall(r"\w+", option.markexpr)
    postponed = set()
    if option.rotation is not None:
        rotations = schedule([item for item in items if _tier_of(item) == "long"], recorded(config.rootpath))
        postponed = {item for item in rotations if option.rotation not in rotations[item]}
        if _CHANGES in config.stash:
            postponed -= _choose_changed(config, [item for item in items if item in postponed])

    def runs(item: pytest.Item) -> bool:
        if item.get_closest_marker("tlc") and not (with_tlc or item.session.isinitpath(item.path)):
            return False
        return option.tier in (None, _tier_of(item)) and _shard_of(item, count) == number and item not in postponed

    config.hook.pytest_deselected(items=[item for item in items if not runs(item)])
    items[:] = filter(runs, items)


def _choose_changed(config: pytest.Config, postponed: list[pytest.Item]) -> set[pytest.Item]:
    """Return the postponed tests that run because of the changes, and keep the counts of those that do not fit."""
    table, (_, shards) = recorded(config.rootpath), config.option.shard
    chosen, left_out = choose_tests(
        changed_tests(config.rootpath, config.stash[_CHANGES].lines),
        {item: (module_of(item.nodeid), table[row_of(item)].mean) for item in postponed},
        EXTRA_SECONDS * max(1, shards - 1),  # the first shard has only the gallery
    )
    config.stash[_LEFT_OUT] = getattr(config, "workeroutput", {})["left_out"] = left_out
    return chosen


def _tier_of(item: pytest.Item) -> str:
    is_quick = module_of(item.nodeid) in item.config.stash[_QUICK] and not item.get_closest_marker("slow")
    return "quick" if is_quick else "long"


def _shard_of(item: pytest.Item, count: int) -> int:
    if count == 1 or module_of(item.nodeid) == WITH_GALLERY:
        return 1
    return 2 + zlib.crc32(item.nodeid.partition("[")[0].encode()) % (count - 1)


@pytest.hookimpl(trylast=True)  # after the long list of `--cpu-times`
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if config.option.tier == "quick":
        terminalreporter.line("This is the quick tier. CONTRIBUTING.md says how to run the other tests.")
    if (current := config.option.rotation) is not None:
        terminalreporter.line(
            f"Costly tests are spread over {ROTATIONS} rotations, and only one has run. "
            f"`pytest --tier long --rotation {current:x}` repeats it. Without `--rotation`, all of them run."
        )
    if _LEFT_OUT in config.stash:
        for line in describe_choice(config.stash[_CHANGES].base, config.stash[_LEFT_OUT]):
            terminalreporter.line(line)
