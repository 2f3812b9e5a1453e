"""Measures the CPU time of tests. `--cpu-times` prints it for the longest functions and for each directory."""

import os
from collections import Counter
from collections.abc import Generator
from pathlib import Path

import pytest

from tests.plugins.tiers import function_of, module_of

_START = pytest.StashKey[float]()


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


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if config.option.cpu_times:
        directories, functions = Counter(), Counter()
        for report in measured(config):
            directories[Path(module_of(report.nodeid)).parent] += report.cpu_seconds
            functions[function_of(report.nodeid)] += report.cpu_seconds
        terminalreporter.section(f"{directories.total():.0f} CPU seconds: the longest tests, and each directory")
        for name, seconds in (*functions.most_common(40), *directories.most_common()):
            terminalreporter.line(f"{seconds:7.1f} {name}")
