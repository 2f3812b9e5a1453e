"""Measures the CPU time of tests, prints it for each directory, and records it for the tiers and the rotations."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Generator, Mapping
from pathlib import Path
from typing import NamedTuple

import pytest

FILE = "tests/durations.txt"
HEAD = "# Module, number of tests that are not slow, CPU seconds. Written by `pytest --record-durations`.\n"

COSTLY_FILE, COSTLY_SECONDS = "tests/costly.txt", 1.0
COSTLY_HEAD = "# Cases that take a CPU second or more. Written by `pytest --record-durations`.\n"

_START = pytest.StashKey[float]()


class Duration(NamedTuple):
    tests: int
    seconds: float


def recorded(root: Path) -> dict[str, Duration]:
    rows = (line.split() for line in (root / FILE).read_text(encoding="utf-8").splitlines()[1:])
    return {name: Duration(int(tests), float(seconds)) for name, tests, seconds in rows if (root / name).exists()}


def costly(root: Path) -> set[str]:
    """Return the ids of the cases that are recorded as costly."""
    lines = (root / COSTLY_FILE).read_text(encoding="utf-8").splitlines()[1:]
    return {name for name in lines if (root / module_of(name)).exists()}


def record_costly(root: Path, seconds: Mapping[str, float]) -> None:
    names = (costly(root) - seconds.keys()) | {name for name, each in seconds.items() if each >= COSTLY_SECONDS}
    (root / COSTLY_FILE).write_text(COSTLY_HEAD + "".join(f"{name}\n" for name in sorted(names)), encoding="utf-8")


def module_of(nodeid: str) -> str:
    return nodeid.partition("::")[0]


def _cpu_seconds() -> float:
    return sum(os.times()[:4]) + _ticks_of_children("self") / os.sysconf("SC_CLK_TCK")


def _ticks_of_children(pid: str) -> int:
    """Solvers outlive a test, and `os.times` counts only children that have ended. Only Linux lists the others."""
    ticks = 0
    try:
        for thread in os.listdir(f"/proc/{pid}/task"):
            for child in Path(f"/proc/{pid}/task/{thread}/children").read_text().split():
                fields = Path(f"/proc/{child}/stat").read_bytes().rpartition(b")")[2].split()
                ticks += sum(map(int, fields[11:15])) + _ticks_of_children(child)
    except OSError:
        pass
    return ticks


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--cpu-times", action="store_true", help="print the CPU time of directories and long tests")
    parser.addoption("--record-durations", action="store_true", help=f"update {FILE} and {COSTLY_FILE}")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> None:
    item.stash[_START] = _cpu_seconds()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.when == "teardown":
        report.cpu_seconds = max(0.0, _cpu_seconds() - item.stash[_START])
    return report


def measured(config: pytest.Config) -> list[pytest.TestReport]:
    """Return one report with `cpu_seconds` for each test that has run. A worker of xdist gets none."""
    if hasattr(config, "workerinput"):
        return []
    stats = config.pluginmanager.get_plugin("terminalreporter").stats
    return [report for reports in stats.values() for report in reports if hasattr(report, "cpu_seconds")]


def pytest_sessionfinish(session: pytest.Session) -> None:
    config = session.config
    if config.option.record_durations and (reports := measured(config)):
        new: dict[str, Duration] = {}
        for report in reports:
            if "slow" not in report.keywords:
                tests, seconds = new.get(name := module_of(report.nodeid), (0, 0.0))
                new[name] = Duration(tests + 1, seconds + report.cpu_seconds)
        rows = sorted((recorded(config.rootpath) | new).items())
        text = HEAD + "".join(f"{name} {tests} {seconds:.1f}\n" for name, (tests, seconds) in rows)
        (config.rootpath / FILE).write_text(text, encoding="utf-8")
        record_costly(config.rootpath, {report.nodeid: report.cpu_seconds for report in reports})


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if config.option.cpu_times:
        directories, functions = Counter(), Counter()
        for report in measured(config):
            directories[Path(module_of(report.nodeid)).parent] += report.cpu_seconds
            functions[report.nodeid.partition("[")[0]] += report.cpu_seconds
        terminalreporter.section(f"{directories.total():.0f} CPU seconds: the longest tests, and each directory")
        for name, seconds in (*functions.most_common(40), *directories.most_common()):
            terminalreporter.line(f"{seconds:7.1f} {name}")
