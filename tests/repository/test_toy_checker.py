"""The checker on one page, `docs/toy_checker.py`, gives the answers of the real one."""

import re
import runpy
from functools import partial
from typing import Any

import pytest
from quorate.api import Spec, load, loads

from tests.pages import ROOT

TOY: dict[str, Any] = runpy.run_path(str(ROOT / "docs" / "toy_checker.py"))
SPEC = ROOT / "specs" / "two_phase_commit.spec"
WAITS_FOR_VOTES = re.compile(r"^ +require forall .* in heard\n", re.MULTILINE)


def check(spec: Spec) -> tuple[int | None, int]:
    """The number of states of three managers, and the length of the run that violates consistency."""
    verdict = spec.check(spec.instances[0], sizes={"ResourceManager": 3}, stop_at_first=False)
    runs = {p.name: p.trace for p in verdict.violations}
    return verdict.census.states, len(runs["Consistency"].steps) if runs else 0


def test_both_find_the_same_states() -> None:
    assert TOY["explore"](TOY["two_phase_commit"], TOY["consistent"]) == (check(load(SPEC))[0], [])


def test_both_find_a_shortest_counterexample() -> None:
    text, removed = WAITS_FOR_VOTES.subn("", SPEC.read_text(encoding="utf-8"))
    assert removed == 1
    _, run = TOY["explore"](partial(TOY["two_phase_commit"], votes_needed=0), TOY["consistent"])
    assert len(run) == check(loads(text))[1] == 3


def test_induction_needs_the_additional_invariants() -> None:
    assert TOY["broken_induction"](TOY["two_phase_commit"], TOY["consistent"])
    assert not TOY["broken_induction"](TOY["two_phase_commit"], TOY["explained"])
    assert TOY["broken_induction"](partial(TOY["two_phase_commit"], votes_needed=0), TOY["explained"])


def test_the_output_shows_the_counterexample(capsys: pytest.CaptureFixture[str]) -> None:
    TOY["main"]()
    assert "3. manager 1 receives commit\n" in capsys.readouterr().out


def test_the_modules_that_the_page_names_exist() -> None:
    named = re.findall(r"checker/quorate/[\w/]+\.py", (ROOT / "docs" / "toy_checker.py").read_text(encoding="utf-8"))
    assert named
    assert all((ROOT / name).is_file() for name in named)
