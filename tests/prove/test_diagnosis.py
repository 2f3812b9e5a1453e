"""What the prover says about an obligation that is undecided, or whose `from` may be too short."""

from itertools import combinations

import pytest
from quorate.prove.failures.advice import Adviser
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.profile import Profile
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.report.text.trace import View
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import spec, verdict

CHAIN = """spec Chain
state a: Bool = false
state b: Bool = false
state c: Bool = false
state d: Bool = false
action go
    require a or c or GUARD
    b := true
lemma A
    not a
lemma C
    not c
invariant B
    not b
"""


def failure(text: str, **options: object):
    found = verdict(text, **options)
    (failed,) = (o for o in found.obligations if o.status is not Status.HOLDS)
    assert found.assurance is Assurance.INCONCLUSIVE
    return failed, " ".join(report(found, Style(500)).split())


def test_a_list_is_blamed_with_all_that_it_lacks():
    failed, words = failure(replaced(CHAIN, ("GUARD", "false")) + "proof B by go from B\n")
    assert failed.failure.missing == ("A", "C")
    assert "a premise is missing: the obligation is proved if `from` also names `A`, `C`" in words


@pytest.mark.parametrize("named", ["B", "A", "A, B, C"])
def test_a_list_is_not_blamed_if_the_obligation_fails_with_all_properties(named):
    failed, words = failure(replaced(CHAIN, ("GUARD", "d")) + f"proof B by go from {named}\n")
    assert (failed.failure.excluded_by, failed.failure.missing) == ("", ())
    assert "a lemma must exclude the state above" in words and "`from`" not in words


def test_a_property_that_rests_on_the_goal_is_not_offered_as_its_premise():
    derived = "lemma D\n    not (a or d)\nproof D from C\nlemma E\n    not d\nproof E from D\n"
    failed, words = failure(replaced(CHAIN, ("GUARD", "false")) + derived)
    assert failed.failure.missing == ()
    assert "no property that `from` could name excludes this state" in words


def test_an_explicit_lemma_that_a_step_needs_is_named():
    failed, _ = failure(replaced(CHAIN, ("GUARD", "false"), ("lemma C", "explicit lemma C")))
    assert failed.failure.missing == ("C",)


# --- undecided --------------------------------------------------------------------------------------

SETS = """spec Sets
sort Node
state up: Map[Node, Node] = any
state knows: Map[Node, Set[Node]] = any
state red: Set[Node] = any
state blue: Set[Node] = any
define covers(a in Node, b in Node) = forall n in knows[b]: n in knows[a]
"""


def diagnosis(text: str, advised: str):
    """The diagnosis of `Goal` if no query has enough work. With the `advised` lines, the first query proves it."""
    failed, words = failure(SETS + text, only=("Goal",), timeout=1e-6)
    (proved,) = verdict(SETS + advised, only=("Goal",)).obligations
    assert (proved.status, proved.how) == (Status.HOLDS, "marks, all")
    assert failed.status is Status.UNKNOWN and failed.diagnosis.advice in words
    return failed.diagnosis


def test_a_premise_without_instances_is_named_with_its_variables():
    text = """lemma Other
    forall n in red: n in blue
lemma Shy
    forall a in Node: up[up[a]] in red
lemma Goal
    forall b in Node: exists n in Node: n in blue or b != b
proof Goal from Other, Shy
"""
    found = diagnosis(text, replaced(text, ("Other, Shy", "Other, Shy(b)")))
    assert (found.cause, found.idle, found.runaway) == ("instances", ("Other", "Shy"), ())
    assert found.advice.startswith("`from Other(n), Shy(a)`")


def test_a_shared_definition_with_a_quantifier_is_to_be_folded():
    text = """lemma First
    forall a in red: covers(up[a], a)
lemma Second
    forall a, b in Node: covers(a, b) => exists n in Node: n in blue
lemma Goal
    forall a in red: exists n in Node: n in blue
proof Goal from First, Second
"""

    def advice(more: str) -> str:
        plan = build_full_plan(spec(SETS + text + more), only=["Goal"])
        (o,) = plan.obligations
        return Adviser(plan.spec, o, o.hypotheses).advise_on_too_few_instances(["Second"])

    assert advice("").startswith("`folded covers`, so that the solver sees that Second and First share it")
    assert advice("folded covers\n").startswith("`from Second(a, b)`")


def test_a_premise_that_runs_away_is_named_with_its_instances():
    text = """lemma Wild
    forall a, b in red: exists c in red: c in knows[a] and c in knows[b]
lemma Shy
    forall a in Node: up[up[a]] in blue
lemma Goal
    forall a, b in red: exists c in knows[a], d in blue: c in knows[b]
proof Goal from Wild, Shy
"""
    found = diagnosis(text, replaced(text, ("Wild, Shy", "Wild(a, b), Shy(a)")))
    assert found.cause == "work" and found.runaway[0][0] == "Wild" and found.runaway[0][1] > 500
    assert found.advice.startswith("`from Wild(a, b)`")


def test_hints_that_hide_too_much_are_named_without_a_long_search():
    text = """folded covers
lemma First
    forall a in Node: covers(up[a], a)
lemma Goal
    forall a in Node, n in knows[a]: n in knows[up[a]]
proof Goal from First(n)
"""
    failed, _ = failure(SETS + text, only=("Goal",), timeout=1000)
    assert (failed.failure, failed.diagnosis.cause, failed.diagnosis.plausible) == (None, "hints", True)
    assert "`unfolding` with some of covers" in failed.diagnosis.advice and "`First(n)`" in failed.diagnosis.advice


# --- scopes of unusual sizes ------------------------------------------------------------------------

GATE = """spec Gate
sort Zone
order Rank
DECLARED
state open: Bool = false
state passed: Bool = false
action cross
    require open
    passed := true
invariant Closed
    not passed
"""


def distinct_constants(count: int) -> str:
    names = [f"z{i}" for i in range(count)]
    unequal = "".join(f"\n    {a} != {b}" for a, b in combinations(names, 2))
    return "".join(f"constant {name}: Zone\n" for name in names) + f"assume Apart{unequal}"


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("declared", "sizes"),
    [
        (distinct_constants(6), ("Zone", "6")),
        ("enum Site = a, b, c, d, e\nconstant at: Map[Site, Zone]\nassume Apart\n"
         "    forall x, y in Site: at[x] == at[y] => x == y", ("Zone", "5")),
        ("".join(f"constant r{i}: Rank\n" for i in range(6)) + "assume Rising\n    "
         + " and ".join(f"r{i} < r{i + 1}" for i in range(5)), ("Rank", "6")),
    ],
    ids=["constants", "injection", "order"],
)  # fmt: skip
def test_a_counterexample_has_as_many_elements_as_the_assumptions_need(declared, sizes):
    failed, _ = failure(replaced(GATE, ("DECLARED", declared)), timeout=0.5)
    assert sizes in failed.failure.sizes


@pytest.mark.slow
def test_scopes_without_a_state_are_no_evidence():
    failed, words = failure(
        replaced(GATE, ("DECLARED", distinct_constants(17))), timeout=0.1, only=("Closed by cross",)
    )
    assert not failed.diagnosis.plausible
    assert "a search of some small states was inconclusive" in words


@pytest.mark.parametrize(
    ("claim", "sizes"),
    [
        ("zero.next > now or now != zero", {"Tick": "1"}),
        ("exists x in Tick: x != now", {"Tick": "1"}),
        ("(exists x in Tick: x != now) or (forall a, b in Node: a == b)", {"Tick": "1", "Node": "2"}),
        ("(exists x in Tick: x != now) or (exists a, b in Node: a != b)", {"Tick": "1", "Node": "1"}),
    ],
)
def test_a_counterexample_can_have_an_order_of_one_element(claim, sizes):
    text = f"spec Clock\nsort Node\norder Tick from zero\nstate now: Tick = zero\ninvariant Claim\n    {claim}\n"
    found = verdict(text + "action wait\n    skip\n", timeout=0.1)
    assert any(sizes.items() <= dict(o.failure.sizes).items() for o in found.obligations if o.failure)


@pytest.mark.parametrize(
    ("start", "claim", "said"),
    [
        ("0", "zero.next > now", "this fails before any step, so no lemma can help"),
        ("n", "true", "small states was inconclusive"),
    ],
)
def test_an_error_before_any_step_does_not_ask_for_a_lemma(start, claim, said):
    order = "order Tick from zero\nstate now: Tick = zero\n" if "now" in claim else ""
    text = f"spec Start\nconstant n: Int\n{order}state x: 0..3 = {start}\naction wait\n    skip\n"
    found = verdict(f"{text}invariant Claim\n    {claim}\n", timeout=0.1)
    assert said in report(found, Style(500), View(full=True))


def test_the_solver_goes_before_an_expensive_scope(monkeypatch):
    text = (
        SETS
        + """lemma Known
    forall a in Node: exists b in blue: b in knows[a]
lemma Goal
    forall a in red: knows[a] != {}
action paint(n in Node)
    red := red union {n}
    blue := blue minus {n}
"""
    )
    monkeypatch.setattr("quorate.prove.solver.finite_scope._QUICK_GROUNDING_SECONDS", 0)
    profile = Profile()
    (proved,) = verdict(text, profile=profile, only=("Goal by paint",)).obligations
    assert proved.status is Status.HOLDS and "finite scopes" not in profile.phases
    assert verdict(text, only=("Known by paint",)).obligations[0].failure is not None
