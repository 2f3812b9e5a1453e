"""Budgets, with a clock that the tests set, and the few modules that may do without them."""

import re
import time
from pathlib import Path

import pytest
import quorate
from quorate.support.budget import STOPS, UNLIMITED, Budget, Stopped, cause_of, stop_for


@pytest.fixture
def wait(monkeypatch):
    now = [100.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    return lambda seconds: now.append(now.pop() + seconds)


def test_turns_end_with_the_whole_budget(wait):
    whole = Budget(10, 1 << 60)
    wait(3)
    turn = whole.sub_budget(4)
    wait(4)
    assert turn.is_late and not whole.is_late
    assert whole.sub_budget(4) == Budget(3, 1 << 60)
    wait(5)
    assert whole.sub_budget(4).is_late and whole.seconds_left == 0
    assert UNLIMITED.sub_budget(4).seconds_left == 4


def test_a_fraction_counts_from_the_start(wait):
    whole = Budget(8)
    wait(1)
    assert (whole.first_fraction(0.25).seconds_left, UNLIMITED.first_fraction(0.25).seconds_left) == (1, None)


@pytest.mark.parametrize(("budget", "limit"), [(Budget(0), "time"), (Budget(memory=1), "memory")])
def test_a_stop_names_its_limit_and_is_no_error(budget, limit):
    with pytest.raises(Stopped) as stop:
        budget.check()
    assert cause_of(stop.value) == limit and not isinstance(stop.value, Exception | KeyboardInterrupt)


@pytest.mark.parametrize("why", ["time", "memory", "interrupted"])
def test_a_stop_is_passed_on_with_its_cause(why):
    stop = stop_for(why)
    assert isinstance(stop, STOPS) and cause_of(stop) == why
    assert isinstance(stop, KeyboardInterrupt) == (why == "interrupted")


def test_optional_work_does_not_hide_the_stop_of_another_budget():
    own, other = Budget(0), Budget(0)
    with own.suppress_own_stop():
        own.check()
    with pytest.raises(Stopped), own.suppress_own_stop():
        other.check()


def modules_with(pattern):
    root = Path(quorate.__file__).parent
    return {str(p.relative_to(root)) for p in root.rglob("*.py") if re.search(pattern, p.read_text(encoding="utf-8"))}


def test_all_other_modules_leave_the_clock_to_a_budget_or_a_stopwatch():
    assert modules_with(r"from time import|\.monotonic\b|perf_counter|(process|thread)_time|\btime\.time\b") == {
        "support/budget.py",
        # This installs the signal handlers before any slow import, such as that of the budget.
        "cli/interrupts.py",
        # These schedule the work of other threads and processes.
        "ci/pool.py",
        "harness/node.py",
        "native/disk/levels.py",
        "native/disk/local/shard.py",
        "prove/solver/process/worker_pool.py",
        # This replaces the clock of a program under test.
        "harness/preloads/python/sitecustomize.py",
        # These measure CPU time.
        "support/host.py",
        "cli/proving.py",
        "search/interpreted/search.py",
        "prove/validation/cross_check.py",
        "prove/solver/process/worker.py",
        "prove/solver/profile.py",
    }


def test_only_the_command_line_and_ci_tell_an_interrupt_from_other_stops():
    """Work that catches only KeyboardInterrupt loses its partial result if a limit is reached."""
    catchers = set(modules_with(r"(except |suppress).*KeyboardInterrupt")) - {"support/children.py"}  # a whole task
    assert {Path(name).parts[0] for name in catchers} == {"cli", "ci"}
