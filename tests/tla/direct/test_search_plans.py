"""The reductions with which the search of a module begins, and those with which it starts again."""

from contextlib import suppress
from dataclasses import fields, replace
from graphlib import TopologicalSorter
from itertools import product
from pathlib import Path

import pytest
from quorate.native.disk.storage import Storage
from quorate.native.library import Stop
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator.interface import Runtime
from quorate.tla.direct.results.stuck import StuckStates
from quorate.tla.direct.search import safety
from quorate.tla.direct.search.orbits import Orbits
from quorate.tla.direct.search.plan import HeapFull, Restart, SearchPlan, next_plan
from quorate.tla.direct.search.ties import TieRule, Ties
from quorate.tla.errors import Refusal
from quorate.tla.request import Request

from tests.tla.importing import written

_MODULE = r"""CONSTANT S
VARIABLES on, last
Init == on = {} /\ last \in S
Next == \E s \in S \ on : on' = on \cup {s} /\ last' = (CHOOSE t \in on' : TRUE) %s
Spec == Init /\ [][Next]_<<on, last>> /\ WF_on(Next)
Few == Cardinality(on) < 9
Full == on = S
Fills == <>Full
Shallow == TLCGet("level") < 9
Exits == IF Full THEN TLCSet("exit", TRUE) ELSE TRUE
Post == TLCGet("distinct") > 0
View == on
Swaps == Permutations(S)
-- SPECIFICATION Spec CONSTANT S = {a, b} INVARIANT Few %s"""
_FEATURES = {  # a conjunct of the step, and a part of the configuration
    "plain": ("", ""),
    "symmetry": ("", "SYMMETRY Swaps"),
    "view": ("", "VIEW View"),
    "level": ("", "CONSTRAINT Shallow"),
    "liveness": ("", "PROPERTY Fills"),
    "possible": ("", "_POSSIBLE Full"),
    "post": ("", "POSTCONDITION Post"),
    "exit": ("", "CONSTRAINT Exits"),
    "draw": (r"/\ RandomElement(1..2) = 1", ""),
}
_MODELS = [*_FEATURES, *(f"symmetry+{each}" for each in [*_FEATURES][2:]), "view+liveness"]
_USES = ["keep-going", "no-symmetry", "coverage", "dump", "disk", "deny-warnings", "tlc"]
_LEGEND = """\
model and option; kernel; rule for ties; then whether the search
looks for `orbits`, looks for `stuck` states, and ends `early` once each property is violated
"""


class _Begins(BaseException):
    """Ends a check just before its first state."""


@pytest.fixture
def choices(monkeypatch, tmp_path):
    """Returns a function that describes the first search of a check. It watches the real objects of that search."""
    words = []

    def watch(cls, describe):
        construct = cls.__init__

        def watched(self, *arguments, **keywords):
            construct(self, *arguments, **keywords)
            words.append((cls, describe(self, *arguments)))

        monkeypatch.setattr(cls, "__init__", watched)

    def begin(_, stops):
        words.append((Stop, "early" * (Stop.TOGETHER in stops)))
        raise _Begins

    watch(Runtime, lambda _, __, kernel, *___: kernel.name)
    watch(Ties, lambda ties, *_: ties.rule.name)
    watch(Orbits, lambda *_: "orbits")
    watch(StuckStates, lambda stuck, *_: "stuck" * bool(stuck.goals))
    monkeypatch.setattr(safety, "settings_from_options", begin)

    def describe(check, uses):
        words.clear()
        options = Options(threads=1, stop_at_first=False, symmetry=False if "no-symmetry" in uses else None)
        options = replace(options, coverage="coverage" in uses, denies_warnings="deny-warnings" in uses)
        storage = Storage(tmp_path / "states") if "disk" in uses else None
        with pytest.raises((_Begins, Refusal)) as raised:
            check.check(options, storage=storage, keep=print if "dump" in uses else None)
        chosen = filter(None, map(dict(words).get, (Runtime, Ties, Orbits, StuckStates, Stop)))
        return " ".join(chosen) if raised.type is _Begins else "refused"

    return describe


def load(directory, features, *, replaces_tlc):
    parts = (" ".join(each) for each in zip(*map(_FEATURES.get, features), strict=True))
    return DirectCheck(Request(written(directory, _MODULE % (*parts,)), replaces_tlc=replaces_tlc))


@pytest.mark.slow
@pytest.mark.compiler
def test_the_first_search_of_each_model_and_option(choices, golden, tmp_path):
    """Each model has the row of `--keep-going`, and a row for each further option that changes it."""
    lines = [_LEGEND]
    for model in _MODELS:
        check, as_tlc = (load(tmp_path, model.split("+"), replaces_tlc=each) for each in (False, True))
        usual, *others = (choices(as_tlc if use == "tlc" else check, [use]) for use in _USES)
        lines.append(f"{model:20}{usual}")
        lines += (f"  {use:18}{row}" for use, row in zip(_USES[1:], others, strict=True) if row != usual)
    golden("search_plans", "\n".join(lines) + "\n")


def test_each_chain_of_plans_ends():
    """Each plan, with each reason, leads to a plan that takes back nothing, or is refused. So there is no cycle."""
    weakening = {  # the values of each field, with the strongest first
        "symmetry": ["declared", "found", "none"],
        "ties": sorted(TieRule, reverse=True),
        "storage": [Storage(Path("states"), resume=True), Storage(Path("states")), None],
        "uses_view": [True, False],
        "counts_twins": [True, False],
        "may_seek_stuck_states": [True, False],
        "heap_unit": [2, 4, 8, 16, 32],
    }
    assert [*weakening] == [each.name for each in fields(SearchPlan)]
    reasons = [*Restart, *map(HeapFull, (2, 4, 32, 64))]
    following = {SearchPlan(*values): set() for values in product(*weakening.values())}
    answered = set()
    for plan, reason in product(following, reasons):
        with suppress(AssertionError):
            following[plan].add(next_plan(plan, reason))
            answered.add(reason)
    assert answered == {*Restart, HeapFull(4), HeapFull(32)}
    for plan, later in following.items():
        for weaker, (name, values) in product(later, weakening.items()):
            assert values.index(getattr(weaker, name)) >= values.index(getattr(plan, name)), (plan, weaker)
    assert {*TopologicalSorter(following).static_order()} == {*following}
