"""A clause is about all values in the domains of its names, also those outside of the ranges in their types."""

import pytest
from quorate.check.engines import engine
from quorate.export.tla import export
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import Status, show

from tests.edits import replaced

CLIMB = """spec Climb
constant Low: Set[0..1]
record Mark(height: 0..1)
state x: 0..5 = 0
action climb
    fair
    require x < 1
    x := x + 1
liveness Reaches
    {}
instance one
    Low = {{1}}
    allow deadlock
"""


def result(clause, name="interpreter"):
    spec = load_source(Source("climb.spec", CLIMB.format(clause))).spec
    found = check(spec, spec.instances[0], Options(threads=1), engine=engine(name))
    return next(p for p in found.properties if p.kind == "liveness")


@pytest.mark.parametrize("start", ["", "initially x == 0: "])
@pytest.mark.parametrize(
    ("names", "goal", "witness"),
    [
        ("i in Low union {3}", "x >= i", "3"),
        ("i in Low union {0 - 2}", "x == i", "-2"),
        ("i in {1, 3}", "x >= i", "3"),
        ("i in Low, j in Low union {i + 3}", "x >= j", "4"),
        ("s in subsets(Low union {4})", "s != {4}", "{4}"),
    ],
)
def test_a_value_outside_of_the_range_is_checked(start, names, goal, witness) -> None:
    found = result(f"forall {names}: {start}eventually {goal}")
    assert found.status is Status.VIOLATED
    assert show(found.clauses[0].witnesses[-1][1]) == witness


@pytest.mark.slow
@pytest.mark.parametrize(
    "clause", ["i in Low union {3}: eventually x >= i", "m in {Mark(3)}: eventually x >= m.height"]
)
def test_compiled_goals_have_these_values(clause) -> None:
    assert result(f"forall {clause}", "plain").status is Status.VIOLATED


def test_exported_fairness_has_these_values() -> None:
    def exported(domain):
        text = replaced(
            CLIMB.format("eventually x == 1"), ("action climb", f"state s: Set[0..1] = {{}}\naction climb({domain})")
        )
        spec = load_source(Source("climb.spec", text)).spec
        return export(spec, spec.instances)[0].text.partition("Fairness ==")[2].partition("WF_")[0]

    assert "3" in exported("i in s union {3}")
    with pytest.raises(SpecError, match="no constant bounds"):
        exported("m in {Mark(x)}")


def test_a_record_must_fit_its_range_for_each_value_of_a_constant() -> None:
    text = CLIMB.format("forall r in {Rung(0)}: initially x == 0: eventually x >= r.height")
    text = replaced(text, ("action climb", "constant least: 0..1\nrecord Rung(height: least..2)\naction climb"))
    spec = load_source(Source("climb.spec", text)).spec
    verdict = check(spec, spec.instances[0], Options(deadlock=False), engine=engine("interpreter"))
    assert verdict.properties[-1].status is Status.UNKNOWN
