"""`check --coverage`: the branches that steps take, and the variables that make the states grow."""

import pytest
from quorate.api import as_text, loads
from quorate.native import spread
from quorate.report.html.page import page
from quorate.source import SpecError

from tests.edits import replaced

SPEC = """spec Branches
sort Key
constant fast: Bool
state x: 0..9 = 0
state seen: Map[Key, Bool] = [k in Key -> false]
ghost unused: Bool = false
procedure raise_to(n in 0..9)
    if n == 1
        x := 1
    elif n == 2
        x := 2
    elif n == 3
        x := 9
    else  # the guard disables it
        require x > 5
action one
    raise_to(1)
action others(n in 2..4)
    require x == 1
    raise_to(n)
action look(key in Key)
    if fast
        forall k in Key where k == key: seen[k] := if (k == key) then true else false
after one
    if x == 1
        unused := true
invariant InRange
    x <= 9
instance small
    Key = 2
    constraint x < 5
"""

WIDE = """spec Wide
state flag: Bool = any
state x: 0..299 = 0
state y: 0..999 = 0
state copy: 0..999 = 0
action right
    x := if x < 299 then x + 1 else x
action up
    require y < 999
    y := y + 1
    copy := y
"""


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.compiler)])
def test_a_branch_counts_if_a_step_of_some_world_completes_it(engine):
    verdict = loads(SPEC).check(engine=engine, coverage=True)
    assert [(b.place.line, b.kind, b.taken) for b in verdict.coverage.branches] == [
        *((8, "if", True), (10, "elif", True), (12, "elif", False), (14, "else", False)),
        *((22, "if", True), (22, "no else", True), (23, "then", True), (23, "else", False)),
        *((25, "if", None), (25, "no else", None)),
    ]
    assert "never taken in a step that completes within the bounds:\n    text.spec:12  elif n == 3\n" in as_text(
        verdict
    )
    plain = loads(SPEC).check(engine=engine)
    assert (plain.census, plain.properties, plain.coverage) == (verdict.census, verdict.properties, None)


@pytest.mark.parametrize(
    ("source", "depth"),
    [
        (SPEC, 1),
        (SPEC + "    view x\n", None),
        (replaced(SPEC, ("x <= 9", "x < 1")), None),
        (replaced(SPEC, ("x := 2", "x := x + 9")), None),
    ],
    ids=["depth", "view", "violation", "error"],
)
def test_only_a_complete_search_says_never(source, depth):
    shown = as_text(loads(source).check(coverage=True, depth=depth))
    assert "not taken so far" in shown
    assert "never taken in" not in shown


@pytest.mark.compiler
def test_large_counts_are_estimated(monkeypatch):
    monkeypatch.setattr(spread, "MAX_SECONDS", 1000)
    found = loads(WIDE).check(engine="plain", coverage=True).coverage.spread
    assert (found.states, found.estimated) == (600_000, True)
    assert [(v.name, v.values) for v in found.variables] == [("x", 300), ("flag", 2), ("y", 1000), ("copy", 1000)]
    assert [v.without for v in found.variables] == [2000, pytest.approx(300_000, rel=0.02), 600_000, 600_000]
    monkeypatch.setattr(spread, "MAX_SECONDS", 0)
    assert "variables in the first 65,536 states" in as_text(loads(WIDE).check(engine="plain", coverage=True))


@pytest.mark.costly
@pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.compiler)])
def test_an_interrupted_search_has_coverage(engine):
    def interrupt(now):
        if now.states > 100:
            raise KeyboardInterrupt

    verdict = loads(replaced(WIDE, ("99", "9999"))).check(engine=engine, coverage=True, progress=interrupt)
    assert (verdict.cut, verdict.coverage.complete) == ("interrupted", False)
    assert [branch.taken for branch in verdict.coverage.branches] == [True, False]
    assert verdict.coverage.spread.variables[0].name == "x"


@pytest.mark.parametrize("other", [{"engine": "reduced"}, {"engine": "bmc"}, {"via": ["x == 1"]}])
def test_other_searches_are_refused(other):
    with pytest.raises(SpecError) as error:
        loads(SPEC).check(coverage=True, **other)
    assert error.value.diagnostics[0].message.startswith("`--coverage` does not work with")


def test_the_page_has_the_coverage_as_text():
    shown = page([loads(replaced(SPEC, ("n == 3", "n < 4"))).check(coverage=True)])
    assert "text.spec:12  elif n &lt; 4" in shown
    assert "states without it: those that still differ" in shown


DISK = """spec Disk
order Term from zero
single role Store
    durable x: 0..2 = 0
    durable term: Term = zero
    durable big: Map[0..9999, Bool] = []
    buffered x
    procedure save(n in 0..2)
        x := n
        sync
        term := term.next
    action write
        BODY
instance one
    Term = 1
    allow deadlock
"""


def taken_in(*lines):
    verdict = loads(replaced(DISK, ("BODY", "\n        ".join(lines)))).check(engine="interpreter", coverage=True)
    return [branch.taken for branch in verdict.coverage.branches]


def test_a_crash_at_a_sync_takes_the_branches_before_it():
    lines = ("if x == 0", "    save(1)", "elif big[7]", "    save(0)", "else", "    save(2)")
    assert taken_in(*lines) == [True, False, True]


def test_each_written_branch_of_a_step_is_listed():
    assert taken_in("x := synced(if x == 2 then 1 else 0)") == [False, True]
    assert taken_in("x := (  # on the next line", "    if x == 2 then 1 else 0)") == [False, True]
