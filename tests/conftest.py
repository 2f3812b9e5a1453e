"""Options of the test suite. `--update-golden` rewrites the golden files."""

import gc
import os
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from quorate.native import build
from quorate.verdict.outcome import HasOutcome

pytest_plugins = ["tests.plugins.tiers", "tests.plugins.cpu_times", "tests.plugins.strict", "tests.tla.oracle"]

GOLDEN = Path(__file__).parent / "golden"

LONGEST = ("tests/fuzz/", "tests/native/test_disk.py", "tests/repository/test_github.py")
"""Some `slow` tests there take a minute. They start first, so that no core waits for them at the end."""

# Use the same examples in each run, whatever ran before and however busy the machine is.
settings.register_profile(
    "repeatable", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("repeatable")

# Hundreds of short processes load the same modules. Container images often forbid caching their bytecode.
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
sys.dont_write_bytecode = False

# Most tests of `check` are about its verdict, and the look beyond an instance can take longer than they do.
os.environ["QUORATE_LOOK"] = "0"

# Tests keep millions of objects of specs, and each full garbage collection visits all of them.
# Collections run between tests, where they cannot use up a time limit. Within a test, only young objects are visited.
gc.set_threshold(1_500_000, 1 << 30, 1 << 30)


def _test_truth_outside_of_package(verdict: HasOutcome) -> bool:
    """Fail if the package tests the truth of a verdict. It would take a violation for a missing result."""
    if sys._getframe(1).f_globals.get("__name__", "").startswith("quorate."):
        pytest.fail("the package must write `verdict.passed` or `verdict is not None`")
    return is_true(verdict)


is_true = HasOutcome.__bool__
HasOutcome.__bool__ = _test_truth_outside_of_package


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--update-golden", action="store_true", help="write the golden files anew; read the diff")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: not (item.nodeid.startswith(LONGEST) and item.get_closest_marker("slow")))


def pytest_collection_finish() -> None:
    gc.freeze()  # modules and tests are never garbage


def pytest_sessionfinish() -> None:
    gc.freeze()  # pytest would search all cached specs for garbage five times


def pytest_runtest_setup(item: pytest.Item) -> None:
    young, since_middle, since_full = gc.get_count()
    if young > 500_000 or since_middle > 8:
        gc.collect(0 if since_middle <= 8 else 1 if since_full <= 20 else 2)
    if item.get_closest_marker("compiler") and build.find_compiler() is None:
        pytest.skip("no C compiler")


@pytest.fixture(autouse=True)
def unoptimised_models(request: pytest.FixtureRequest) -> Iterator[None]:
    """Most models of tests run far shorter than their compilation, which takes half the time without inlining.

    Child processes use the real options. So do tests marked `optimised`, such as those with long searches.
    """
    real = build._compiler_options

    def options(work: build.CompileJob) -> list[str]:
        return [*real(work), "-O0", "-Dalways_inline=unused"] if work.level == "-Og" else real(work)

    with pytest.MonkeyPatch.context() as patch:
        if request.node.get_closest_marker("optimised") is None:
            patch.setattr(build, "_compiler_options", options)
        yield


@pytest.fixture
def golden(request: pytest.FixtureRequest) -> Callable[[str, str], None]:
    """Return a function that compares a text with a golden file, or writes the file with `--update-golden`."""

    def compare(name: str, text: str) -> None:
        path = GOLDEN / f"{name}.txt"
        text = text.rstrip("\n") + "\n"
        if request.config.getoption("--update-golden"):
            path.write_text(text, encoding="utf-8")
        assert path.exists(), f"no golden file {path}; --update-golden writes it"
        assert text == path.read_text(encoding="utf-8")

    return compare
