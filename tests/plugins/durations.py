"""Measures the CPU time of tests, prints it for each directory, and records it for budgets and rotations."""

import os
from collections import Counter, defaultdict
from collections.abc import Generator, Iterable
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

import pytest

FILE = "tests/durations.txt"
HEAD = "# Function, number of cases, their mean CPU seconds, and `slow`. Written by `pytest --record-durations`.\n"

_START = pytest.StashKey[float]()


class Row(NamedTuple):
    """The slow cases of a test function, or its other cases."""

    module: str
    function: str
    is_slow: bool


class Duration(NamedTuple):
    cases: int
    mean: float

    @property
    def seconds(self) -> float:
        return self.cases * self.mean


Table = dict[Row, Duration]


def module_of(nodeid: str) -> str:
    return nodeid.partition("::")[0]


def row_of(item: pytest.Item) -> Row:
    module, _, function = item.nodeid.partition("[")[0].partition("::")
    return Row(module, function, item.get_closest_marker("slow") is not None)


def recorded(root: Path) -> Table:
    table = {}
    for block in (root / FILE).read_text(encoding="utf-8").split("\n\n")[1:]:
        module, *lines = block.splitlines()
        if (root / module).exists():
            for function, cases, mean, *slow in map(str.split, lines):
                table[Row(module, function, bool(slow))] = Duration(int(cases), float(mean))
    return table


def write(root: Path, table: Table) -> None:
    """Write the rows of the functions that still exist."""
    lines = [HEAD]
    for module, rows in groupby(sorted(table), key=lambda row: row.module):
        source = (root / module).read_text(encoding="utf-8")
        lines.append(f"\n{module}\n")
        for row in rows:
            if f"def {row.function.rpartition('::')[2]}(" in source:
                lines.append(f"  {row.function} {table[row].cases} {table[row].mean:.3f}{' slow' * row.is_slow}\n")
    (root / FILE).write_text("".join(lines), encoding="utf-8")


def merged(table: Table, cases: Iterable[tuple[Row, float]]) -> Table:
    """Return the table with the seconds of these cases. The other cases of their rows keep the former mean."""
    new, by_row = dict(table), defaultdict(list)
    for row, seconds in cases:
        by_row[row].append(seconds)
    for row, times in by_row.items():
        if row in table:
            times += [table[row].mean] * (table[row].cases - len(times))
        new[row] = Duration(len(times), sum(times) / len(times))
    return new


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
    parser.addoption("--record-durations", action="store_true", help=f"merge the tests that pass into {FILE}")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> None:
    item.stash[_START] = _cpu_seconds()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.when == "teardown":
        report.cpu_seconds = max(0.0, _cpu_seconds() - item.stash[_START])
        report.row = tuple(row_of(item))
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
        passed = {each.nodeid for each in config.pluginmanager.get_plugin("terminalreporter").getreports("passed")}
        cases = [(Row(*report.row), report.cpu_seconds) for report in reports if report.nodeid in passed]
        write(config.rootpath, merged(recorded(config.rootpath), cases))


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if config.option.cpu_times:
        directories, functions = Counter(), Counter()
        for report in measured(config):
            directories[Path(module_of(report.nodeid)).parent] += report.cpu_seconds
            functions[report.nodeid.partition("[")[0]] += report.cpu_seconds
        terminalreporter.section(f"{directories.total():.0f} CPU seconds: the longest tests, and each directory")
        for name, seconds in (*functions.most_common(40), *directories.most_common()):
            terminalreporter.line(f"{seconds:7.1f} {name}")
