"""Each engine evaluates a property that may be undefined also after it is decided."""

import pytest
import quorate
from quorate.check.instance import check_instance
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.native.disk.storage import Storage
from quorate.search.interpreted.simulate import simulate
from quorate.search.liveness.reference import ReferenceRuns
from quorate.search.options import Options
from quorate.search.walks import Walks
from quorate.support.budget import Stopped
from quorate.verdict import Outcome
from quorate.verdict.check import checklist

COUNTER = """spec Counter
state x: 0..5 = 0
action up
    require x < 5
    x := x + 1
invariant Small
    x <= 5
{}
instance i
    allow deadlock
    {}
"""
REACHED, FALSE, EXPECTED = "reachable P\n    5 / (5 - x) > 0", "invariant P\n    5 / (5 - x) < 0", "expect violated P"
CASES = {
    "reached": COUNTER.format(REACHED, ""),
    "expected": COUNTER.format(FALSE, EXPECTED),
    "step": COUNTER.format("step P\n    5 / (5 - x) < old(x)", EXPECTED),
    "cut step": COUNTER.format(FALSE, f"{EXPECTED}\n    constraint x < 5"),
    "many goals": COUNTER.format("".join(f"invariant I{i}\n    x < {6 + i}\n" for i in range(60)) + REACHED, ""),
    "behind a false clause": """spec Pair
sort Node
state level: Map[Node, 0..3] = [n in Node -> 0]
action lead(n in Node)
    require (forall m in Node: level[m] == 0) or (level[n] == 1 and exists m in Node: level[m] == 3)
    level[n] := level[n] + 1
action follow(n in Node)
    require level[n] == 0 and exists m in Node: level[m] == 1
    level[n] := 3
invariant Small
    forall n in Node: level[n] <= 3
invariant P
    forall n in Node: level[n] != 1
    forall n in Node: 3 / (3 - level[n]) > 0
instance i
    Node = 2
    allow deadlock
    expect violated P
""",
}
COMPILED = [pytest.param(name, marks=pytest.mark.slow) for name in ("plain", "reduced")]


def loaded(text):
    spec = quorate.loads(text).typed
    return spec, spec.instances[0]


def failures(verdict):
    return [p.kind for p in verdict.failures]


@pytest.mark.parametrize("engine", ["interpreter", "bmc", *COMPILED])
@pytest.mark.parametrize("case", CASES)
def test_a_search_finds_the_error_after_the_finding(case, engine):
    assert failures(check_instance(*loaded(CASES[case]), Options(symmetry=False), engine=engine)) == ["undefined"]


@pytest.mark.parametrize("case", CASES)
def test_walks_find_it(case):
    assert failures(simulate(*loaded(CASES[case]), Walks(3, 10, 0))) == ["undefined"]


@pytest.mark.slow
def test_one_round_of_a_hunt_finds_it():
    assert failures(hunt(*loaded(CASES["reached"]), Hunt(rounds=1))) == ["undefined"]


@pytest.mark.slow
def test_a_search_on_disk_finds_it(tmp_path):
    found = check_instance(*loaded(CASES["reached"]), Options(), engine="plain", storage=Storage(tmp_path))
    assert failures(found) == ["undefined"]


@pytest.mark.parametrize("engine", ["interpreter", COMPILED[0]])
def test_a_run_that_stops_does_not_hide_an_undefined_goal_on_a_loop(engine):
    text = (
        "spec Live\nstate x: 0..3 = 0\naction halt\n    require x == 0\n    x := 1\n"
        "action spin\n    fair\n    require x != 1\n    x := if x == 2 then 3 else 2\n"
        "liveness P\n    eventually always x != 1 and 6 / (3 - x) > 0\n"
        f"instance i\n    allow deadlock\n    {EXPECTED}\n"
    )
    assert failures(check_instance(*loaded(text), Options(), engine=engine)) == ["undefined"]


ASSUMPTIONS = {
    "violated": COUNTER.format("liveness P\n    assuming 5 / (5 - x) > 0\n    eventually x == 1", EXPECTED),
    "vacuous": COUNTER.format("liveness P\n    assuming 1 / x == 1\n    x > 5 leads to x == 1", ""),
    "later constant": COUNTER.format(
        "constant d: 0..1\nliveness P\n    assuming x == 0 or 1 / (1 - d) == 1\n    eventually x == 0", ""
    ),
}


@pytest.mark.parametrize("engine", ["interpreter", COMPILED[0]])
@pytest.mark.parametrize("case", ASSUMPTIONS)
def test_no_answer_hides_an_undefined_assumption(case, engine):
    assert failures(check_instance(*loaded(ASSUMPTIONS[case]), Options(), engine=engine)) == ["undefined"]


def test_a_property_with_the_name_of_an_error_does_not_hide_it():
    clauses = "eventually x < 0\n    initially x == 0: eventually 1 / x == 1"
    text = COUNTER.format(f"liveness Undefined\n    {clauses}", "expect violated Undefined")
    assert failures(check_instance(*loaded(text), Options())) == ["undefined"]


def test_errors_are_open_if_a_clause_behind_the_expected_violation_is_refused():
    clauses = "eventually x < 0\n    forall r in {R(1), R(2)}: initially x == 0: eventually r.n / (1 - x) > 100"
    text = COUNTER.format(f"record R(n: 0..1)\nliveness P\n    {clauses}", EXPECTED)
    assert check_instance(*loaded(text), Options(), engine="interpreter").unchecked == ("no errors",)


def test_errors_are_open_if_a_limit_cuts_a_clause_behind_the_expected_violation(monkeypatch):
    def second_is_late(*arguments):
        if graphs:
            raise Stopped("time")
        graphs.append(arguments)
        return ReferenceRuns(*arguments)

    graphs = []
    monkeypatch.setattr("quorate.search.interpreted.reference.ReferenceRuns", second_is_late)
    text = COUNTER.format("liveness P\n    eventually x < 0\n    initially x == 0: eventually 1 / x == 1", EXPECTED)
    verdict = check_instance(*loaded(text), Options(), engine="interpreter")
    assert [each.item.name for each in checklist(verdict) if each.is_open] == ["no errors"]
    assert verdict.outcome is Outcome.BUDGET


@pytest.mark.slow
def test_errors_are_open_as_long_as_liveness_is():
    text = COUNTER.format("liveness P\n    eventually 1 / x == 1", "")
    entries = checklist(check_instance(*loaded(text), Options(), engine="reduced"))
    assert [each.item.name for each in entries if each.is_open] == ["P", "no errors"]


@pytest.mark.parametrize(
    "clauses", ["eventually x < 0\n    eventually 5 / (5 - x) < 0", "forall k in 0..1: eventually 5 / (6 - k - x) < 0"]
)
def test_a_fair_run_does_not_hide_an_undefined_clause(clauses):
    text = COUNTER.format(f"liveness P\n    {clauses}", EXPECTED)
    assert failures(check_instance(*loaded(text), Options())) == ["undefined"]


def test_a_limit_in_the_search_for_hidden_deadlocks_is_reported_as_such(monkeypatch):
    def late(*_):
        raise Stopped("time")

    monkeypatch.setattr("quorate.search.interpreted.hidden_deadlocks._has_step_in_larger", late)
    text = "spec T\ntype Count = 0..\nstate n: Count = 0\naction up\n    n := n + 1\n    require n > 0\n"
    verdict = check_instance(*loaded(f"{text}instance i\n    Count <= 2\n"), Options(), engine="interpreter")
    assert (verdict.outcome, verdict.cut) == (Outcome.BUDGET, "time")


@pytest.mark.slow
@pytest.mark.parametrize(("guard", "outcome"), [("c > 0", Outcome.PASSED), ("c < 3", Outcome.UNKNOWN)])
def test_the_search_for_hidden_deadlocks_uses_symmetry(guard, outcome):
    role = f"role Node\n    durable c: Count = 0\n    action up\n        c := c + 1\n        require {guard}\n"
    text = f"spec T\ntype Count = 0..\nsort Node\n{role}instance i\n    Node = 14\n    Count <= 2\n"
    assert check_instance(*loaded(text), Options(symmetry=True), engine="plain").outcome is outcome
