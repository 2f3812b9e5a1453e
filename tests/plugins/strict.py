"""With the variable `QUORATE_STRICT_TESTS`, as in CI, an unexpected skip fails. So does an overlong quick tier."""

import os
import sys
from collections.abc import Callable, Generator

import pytest

from tests.loopback import namespace_command
from tests.plugins.cpu_times import measured

IS_STRICT = bool(os.environ.get("QUORATE_STRICT_TESTS"))

ALLOWED_SKIPS: dict[str, Callable[[], bool]] = {
    "needs Linux": lambda: sys.platform != "linux",
    "no gcc with sanitizers": lambda: sys.platform != "linux",
    "the file system refuses the name": lambda: sys.platform != "linux",
    "only root can give a directory away": lambda: os.geteuid() != 0,
    "needs a network namespace": lambda: namespace_command() is None,
    "QUORATE_DATA does not have the files": lambda: not os.environ.get("QUORATE_DATA"),
}
"""The reasons for a skip, each with a test of whether it is true of this machine."""

MAX_QUICK_SECONDS = 220
"""The CPU seconds of the quick tier. With its installation, it must end within two minutes on two cores."""


def _fail_unexpected_skip[Report: (pytest.TestReport, pytest.CollectReport)](report: Report) -> Report:
    if IS_STRICT and report.skipped and not hasattr(report, "wasxfail"):
        reason = report.longrepr[2].removeprefix("Skipped: ")
        if not (reason in ALLOWED_SKIPS and ALLOWED_SKIPS[reason]()):
            report.outcome = "failed"
            report.longrepr = f"skipped: {reason}\nCI allows only the skips in tests/plugins/strict.py."
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    return _fail_unexpected_skip((yield))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    return _fail_unexpected_skip((yield))


def pytest_sessionfinish(session: pytest.Session) -> None:
    config = session.config
    if IS_STRICT and config.option.tier == "quick":
        seconds = sum(report.cpu_seconds for report in measured(config))
        if seconds > MAX_QUICK_SECONDS:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
            config.get_terminal_writer().line(
                f"\nFAILED: the quick tier took {seconds:.0f} CPU seconds, and its limit is {MAX_QUICK_SECONDS}. "
                "`pytest --cpu-times` lists the tests to mark as `slow`."
            )
