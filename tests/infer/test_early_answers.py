"""A search reports and keeps what it has proved, also if it fails or is ended."""

import json
from dataclasses import replace
from itertools import count
from math import inf
from pathlib import Path
from unittest.mock import Mock

import pytest
import quorate
from quorate.cli import run
from quorate.cli.output import repair_progress
from quorate.infer import partial_proofs
from quorate.infer.answers import find_lemmas
from quorate.infer.checkpoints import Checkpoints
from quorate.infer.verifier import Verifier
from quorate.prove.failures.inductive_part import retry_without_failed_properties
from quorate.prove.options import EXPLAINING, ProofOptions
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.results import DischargeResult
from quorate.support.budget import Budget, Stopwatch
from quorate.verdict import Status
from quorate.verdict.repair import Blocker

from tests.edits import replaced
from tests.infer.test_repair_commands import FALSE_LEMMA, LIGHTS
from tests.prove.proving import spec
from tests.tla.importing import written
from tests.tla.test_constants_in_proofs import STALE

OPTIONS = ProofOptions(explore=0.0, cache=False, jobs=1)
SQUARES = """
type Count = 0..
state side: Count = 0
state area: Count = 0
action grow
    area := area + 2 * side + 1
    side := side + 1
invariant NotFifty
    area != 50
invariant Asked
    gone subset Car
"""
"""No lemma of the search proves `NotFifty`: it needs a product."""
MIXED = replaced(
    LIGHTS, ("reachable Moving", SQUARES + "reachable Moving"), ("    Car = 2\n", "    Car = 2\n    Count <= 30\n")
)
CHAIN = """
spec Chain
state a: Bool = true
state b: Bool = true
state c: Bool = true
state d: Bool = true
action shift
    a := d
    b := a
    c := c or b
invariant A
    a
invariant B
    b
invariant C
    c
"""


@pytest.fixture
def checkpoints_at_once(monkeypatch):
    ticks = count()
    monkeypatch.setattr(Checkpoints, "is_due", property(lambda self: self._next < inf and next(ticks) < 8))
    monkeypatch.setattr(repair_progress, "FIRST_PLAIN_SECONDS", 0.0)


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path


def holding(verdict):
    return {p.name for p in verdict.properties if p.status is Status.HOLDS}


def test_the_inductive_part_has_no_property_that_needs_a_failed_one():
    assert holding(prove(spec(CHAIN), replace(OPTIONS, effort=EXPLAINING))) == {"C"}


def test_a_needless_premise_is_given_up():
    obligations = [o for o in build_full_plan(spec(CHAIN)).obligations if o.kind == "kept"]
    results = [
        DischargeResult(o, "refuted" if o.about == "A" else "proved", used=tuple(f.name for f in o.hypotheses))
        for o in obligations
    ]

    def discharge(again):
        assert all(f.source != "A" for o in again for f in o.hypotheses)
        return [DischargeResult(o, "proved" if o.about == "C" else "unknown") for o in again]

    final = retry_without_failed_properties(results, discharge)
    assert [r.obligation for r in final] == obligations
    assert {r.obligation.about: bool(r.used) for r in final} == {"A": True, "B": True, "C": False}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_a_failed_search_saves_its_lemmas_and_names_the_blocker(folder, capsys):
    Path("mixed.spec").write_text(MIXED)
    assert run(["infer", "mixed.spec", "--jobs=1", "--no-hunt", "--write", "--json=out.json"]) == 4
    report = " ".join(capsys.readouterr().out.split())
    assert "partly repaired: mixed.spec now has" in report and "still not proved: NotFifty;" in report
    (found,) = json.loads(Path("out.json").read_text())["repairs"]
    assert found["written"] and not found["proved"] and found["blocker"]["step"] == "grow"
    saved = quorate.load("mixed.spec").prove(hunt=False)
    assert holding(saved) == {"Safe", "Asked", *(lemma["name"] for lemma in found["lemmas"])}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_an_interrupt_saves_what_was_shown_and_a_killed_run_is_resumed(
    folder, capsys, monkeypatch, checkpoints_at_once
):
    print_news = repair_progress.EarlyAnswers.print_news

    def end_after_safe(self, found, line):
        print_news(self, found, line)
        if "Safe" in {p.name for p in found.proved_properties}:
            raise ending

    monkeypatch.setattr(repair_progress.EarlyAnswers, "print_news", end_after_safe)
    Path("mixed.spec").write_text(MIXED)
    ending = SystemExit
    with pytest.raises(SystemExit):
        run(["infer", "mixed.spec", "--jobs=1", "--no-hunt", "--no-cache"])
    shown = capsys.readouterr().err
    assert shown.index("Asked is proved for every size") < shown.index("a new lemma is inductive: forall")
    assert "Safe is proved for every size, with" in shown and "NotFifty is proved" not in shown
    assert "In a state that satisfies all assumptions" in shown
    ending = KeyboardInterrupt
    assert run(["infer", "mixed.spec", "--jobs=1", "--no-hunt", "--resume", "--write"]) == 130
    assert "no unfinished search" not in capsys.readouterr().err
    assert holding(quorate.load("mixed.spec").prove(hunt=False)) >= {"Safe", "Asked"}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_no_checkpoint_proves_a_property_that_a_long_run_violates(checkpoints_at_once):
    reported = []
    wrong = replaced(MIXED, ("area != 50", "area != 2500"))
    reported.append(find_lemmas(spec(wrong), OPTIONS, 20.0, on_checkpoint=reported.append))
    assert len(reported) > 2
    assert {p.name for found in reported for p in found.proved_properties if p.kind != "lemma"} == {"Safe", "Asked"}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_a_search_stops_if_its_clauses_only_grow(monkeypatch):
    monkeypatch.setattr(partial_proofs.PartialProof, "has_diverged", True)
    monkeypatch.setattr(Checkpoints, "is_due", property(lambda self: self._next < inf))
    found = find_lemmas(spec(LIGHTS), OPTIONS, None)
    assert found.has_diverged and not found.proved and not found.verdict.cut


@pytest.mark.parametrize(
    ("counts", "seconds", "expected"),
    [([9, 3, 8, 5, 13], 200, True), ([3, 5, 8, 13], 60, False), ([3, 9, 3, 13], 200, False), ([5, 8, 13], 200, False)],
)
def test_only_long_and_steady_growth_is_divergence(monkeypatch, counts, seconds, expected):
    monkeypatch.setattr(Stopwatch, "processor_seconds", seconds)
    partial = partial_proofs.PartialProof(type("Verifier", (), {"options": replace(OPTIONS, total=Budget())}))
    partial._history = [(Blocker("Safe by go", "", "go", n), n) for n in counts]
    assert partial.has_diverged is expected
    partial._history[-1] = Blocker("Safe by stop", "", "stop", 1), counts[-1]
    assert not partial.has_diverged


BEYOND = """
spec Beyond
sort Node
assume forall u, v, w in Node: u == v or v == w or u == w
type Count = 0..1000000
state lit: Set[Node] = {}
state n: Count = 0
action add(x in Node)
    lit := lit union {x}
action inc
    n := n + 1
invariant AtMostTwo
    n >= 0 and forall x, y, z in lit: x == y or y == z or x == z
instance two
    Node = 2
    constraint n <= 3
"""
MODULE = r"""CONSTANTS Car, Most
VARIABLES asked, gone, red, side, area
Init == asked = {} /\ gone = {} /\ red = FALSE /\ side = 0 /\ area = 0
Ask == ~red /\ (\E c \in Car : asked' = asked \cup {c}) /\ UNCHANGED <<gone, red, side, area>>
Go == (\E c \in asked : gone' = gone \cup {c}) /\ UNCHANGED <<asked, red, side, area>>
Stop == asked = {} /\ red' = TRUE /\ UNCHANGED <<asked, gone, side, area>>
Grow == side < Most /\ area' = area + 2 * side + 1 /\ side' = side + 1 /\ UNCHANGED <<asked, gone, red>>
Next == Ask \/ Go \/ Stop \/ Grow
Safe == red => gone = {}
NotFifty == area # 50
-- CONSTANTS Car = {a, b} Most = 9 INVARIANTS Safe NotFifty"""


@pytest.mark.slow
@pytest.mark.compiler
def test_a_partial_answer_states_its_limits(folder, capsys):
    Path("beyond.spec").write_text(BEYOND)
    assert run(["infer", "beyond.spec", "--jobs=1", "--no-hunt", "-q", "--json=out.json"]) == 4
    line = " ".join(capsys.readouterr().out.split())
    assert "AtMostTwo is proved, but the range" in line and "at most two elements of Node" in line
    assert json.loads(Path("out.json").read_text())["repairs"][0]["proved_properties"] == []


@pytest.mark.slow
@pytest.mark.compiler
def test_a_late_violation_replaces_the_partial_proof(monkeypatch, checkpoints_at_once):
    text = replaced(FALSE_LEMMA, ("    Car = 2\n", "    Car = 2\n    check NobodyAsks, Safe\n"))
    look = Verifier.look_for_violations
    monkeypatch.setattr(Verifier, "look_for_violations", lambda *_: None)
    monkeypatch.setattr(Verifier, "hunt", lambda self, **_: look(self, [Mock(property="NobodyAsks")], 1000))
    found = find_lemmas(spec(text), OPTIONS, None)
    assert found.repaired is None and [p.name for p in found.verdict.violations] == ["NobodyAsks"]


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_an_unfinished_proof_of_a_module_is_shown_and_saved_but_replaces_none(folder, capsys, checkpoints_at_once):
    arguments = ["infer", str(module := written(folder, MODULE)), "--jobs=1", "--no-hunt", "--write"]
    assert run(arguments) == 4
    shown = " ".join(capsys.readouterr().err.split())
    assert "a new lemma is inductive under the assumptions: red => asked = {}" in shown and "not covered: " in shown
    assert "Safe is not preserved by Go" in shown and "Proved.tla --write" in shown
    saved = Path(module).with_stem(Path(module).stem + "Proved")
    assert holding(quorate.load(saved).prove(hunt=False)) == {"Safe", "Lemmas"}
    before = saved.stat().st_mtime_ns
    assert run(arguments) == 4 and saved.stat().st_mtime_ns == before


@pytest.mark.slow
@pytest.mark.compiler
def test_a_violation_in_a_module_clears_no_other_invariant(folder):
    text = """CONSTANT Most
VARIABLES x, y
Init == x = 0 /\\ y = 0
Next == x < 120 /\\ x' = x + 1 /\\ y' = IF x = 2 THEN Most + 1 ELSE y
Early == y <= Most
Late == x < 120
-- CONSTANT Most = 2 INVARIANTS Early Late"""
    verdict = quorate.load(written(folder, text)).infer(jobs=1).verdict
    assert "Early" in {p.name for p in verdict.violations} and not holding(verdict)


@pytest.mark.slow
@pytest.mark.compiler
def test_an_algorithm_with_a_stale_translation_has_no_early_answer(folder, capsys, checkpoints_at_once):
    text = replaced(STALE, ("await x <= N; z := COPY;", "await x < N; z := z + 1;"), ("z' = x /", "z' = z + 2 /"))
    Path("Stale.tla").write_text(text)
    Path("Stale.cfg").write_text("SPECIFICATION Spec CONSTANT N = 3 INVARIANT Low")
    assert run(["infer", "Stale.tla", "--jobs=1"]) == 1
    assert " proved " not in capsys.readouterr().err


def test_checkpoints_get_rarer_and_one_is_shortly_before_the_limit(monkeypatch):
    checkpoints, times = Checkpoints(Budget(300.0)), []
    for second in range(300):
        monkeypatch.setattr(Stopwatch, "seconds", float(second))
        if checkpoints.is_due:
            with checkpoints.take():
                times.append(second)
    assert times == [5, 10, 20, 40, 80, 140, 200, 260, 280]


@pytest.mark.compiler
def test_a_search_that_cannot_sample_states_reports_what_is_proved(folder, capsys):
    choice = "state low: Bool = true\naction choose_any(x in Seq[0..40, 0..9])\n    low := low or length(x) > 3\n"
    text = SQUARES.replace("gone subset Car", "low").replace("invariant NotFifty", choice + "invariant NotFifty")
    (path := folder / "wide.spec").write_text("spec Wide\n" + text)
    assert run(["infer", str(path), "--jobs=1", "--no-hunt"]) == 4
    shown = " ".join("".join(capsys.readouterr()).split())
    assert "cannot sample states" in shown and "too many to enumerate" in shown and "Asked is proved" in shown
