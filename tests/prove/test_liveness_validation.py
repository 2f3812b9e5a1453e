"""The validation of liveness obligations: it notices planted faults, and accepts the real formulas."""

from dataclasses import replace

import pytest
from quorate.prove.liveness import footprints
from quorate.prove.liveness.helpful import HelpfulSteps, _OutcomeTranslator
from quorate.prove.liveness.obligations import RankingObligations
from quorate.prove.liveness.ranking import RankingSetFormulas
from quorate.prove.logic import terms as t
from quorate.prove.prove import build_full_plan
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan

from tests.cases.headers import CASES
from tests.edits import replaced
from tests.prove.proving import spec, verdict
from tests.prove.random_rankings import Generator, LabelGenerator
from tests.prove.test_liveness_proofs import RELAY, workflow

STEPS = """
spec Chores
sort Node
order Turn from zero
state todo: Set[Node] = any
state awake: Set[Node] = any
state turn: Map[Node, Turn] = [n in Node -> zero]
state calm: Bool = false
state chief: Node? = none
action work(n in awake)
    fair where calm
    pick m in Node
    todo := todo minus {m}
action rest(n in Node)
    strongly fair
    require n in awake
    todo := todo minus {n}
    turn[n] := turn[n].next
action disturb(n in Node)
    calm := not calm
    todo := if calm then todo union {n} else todo
    awake := awake minus {n}
"""
WEAK = f"""{STEPS}
liveness Done
    assuming awake != {{}}
    forall n in Node: n in todo leads to n not in todo and calm
proof Done
    while n in awake or calm
    decreases {{m in Node | m in todo}}, {{m in awake | m != n}}
    least a, b in todo by turn[a] < turn[b] or a in awake
"""
STABLE = f"{STEPS}liveness Calm\n    eventually always calm\nproof Calm\n    decreases todo\n"
STRONG = f"""{STEPS}
liveness Wakes
    assuming calm
    forall n in Node: todo != {{}} and not calm leads to n in todo
proof Wakes
    decreases {{b in Bool | false}}
liveness Rests
    forall n in Node: eventually n not in todo
proof Rests
    by strong rest(n) from Wakes
    decreases awake
"""
PARTIAL = replaced(STABLE, ("always calm", "always turn[max n in todo by turn[n]] == zero"))
COUNTED = """
spec Counted
record Job(size: 0..3, rest: 0..3?)
state x: 0..9 = any
state jobs: Set[Job] = any
action work
    fair
    require x > 0
    x := x - 1
liveness Done
    eventually x == 0
proof Done
    decreases {n in 0..x | n > 0}, jobs
"""
ONE_STEP = replaced(WEAK, ("    strongly fair\n", ""))


def instead(owner, name, change):
    """A fault that changes the result of a method. `change` gets the right result, and the arguments."""
    right = getattr(owner, name)
    return owner, name, lambda *given, **named: change(right(*given, **named), *given)


def with_arguments(owner, name, change):
    """A fault that changes the arguments of a method."""
    right = getattr(owner, name)
    return owner, name, lambda *given: right(*change(*given))


def in_obligations(kind, change):
    def changed(found, _):
        return tuple(change(o) if o.kind == kind else o for o in found)

    return instead(RankingObligations, "generate_all", changed)


def trivial(kind):
    return in_obligations(kind, lambda o: replace(o, goal=t.TRUE, decided="form"))


def last_fact_denied(kind):
    def change(o):
        return replace(o, givens=(*o.givens[:-1], replace(o.givens[-1], formula=t.not_(o.givens[-1].formula))))

    return in_obligations(kind, change)


def upper_bounds_only(found, *_):
    return [next(found)] * 2


def any_element(found, proof, each, *_):
    """The limit is chosen after the element, which makes the goal true of infinite sets."""
    return [(text, t.forall(g.args[0].bound, t.exists(g.bound, g.args[0].args[0]))) for text, g in found]


def first_field(proof, each, binder, shape, _):
    return proof, each, binder, shape, shape.variables[0]


def unconditional(helpful, step, env):
    return helpful, replace(step, fairness=replace(step.fairness, where=None)), env


LABELS = workflow(3)
QUEUES = RELAY.replace("    action chat\n        require not is_sent\n", "    action chat\n")

FAULTS = {
    "a lucky pick helps": (ONE_STEP, instead(HelpfulSteps, "all_outcomes_progress_formula", lambda *_: t.TRUE)),
    "`fair where` is ignored": (ONE_STEP, with_arguments(HelpfulSteps, "helpful_formula", unconditional)),
    "guards are ignored": (WEAK, (_OutcomeTranslator, "guard_with", lambda _, condition, rest: rest)),
    "domains are ignored": (WEAK, instead(RankingSetFormulas, "in_domain_formula", lambda *_: t.TRUE)),
    "each step is progress": (WEAK, instead(RankingObligations, "progress_formula", lambda *_: t.TRUE)),
    "before and after are swapped": (
        WEAK,
        with_arguments(RankingSetFormulas, "loses_element_formula", lambda s, e, a, b, w: (s, e, b, a, w)),
    ),
    "a set reads nothing": (
        WEAK,
        with_arguments(RankingSetFormulas, "loses_element_formula", lambda s, e, a, b, _: (s, e, a, b, set())),
    ),
    "each write moves a label": (LABELS, (footprints, "moved_labels", lambda *_: (0, 1))),
    "a step sends only one kind": (QUEUES, (footprints, "_queued_kinds", lambda *_: ["Note"])),
    "a step changes nothing": (WEAK, (RankingObligations, "post_state_env", lambda proof, _: proof.pre_state_env)),
    "an obligation is missing": (WEAK, (RankingObligations, "add_condition_stays_true", lambda *_: None)),
    **{f"no {kind} goal": (WEAK, trivial(kind)) for kind in ("start", "pending", "order", "ranking", "helpful")},
    **{f"a wrong {kind} fact": (WEAK, last_fact_denied(kind)) for kind in ("start", "ranking", "helpful", "stays")},
    "no finite goal": (COUNTED, trivial("finite")),
    "a wrong finite fact": (COUNTED, last_fact_denied("finite")),
    "no lower bound": (COUNTED, instead(RankingObligations, "bound_goals", upper_bounds_only)),
    "a limit for each element": (COUNTED, instead(RankingObligations, "bound_goals", any_element)),
    "one field is bounded twice": (COUNTED, with_arguments(RankingObligations, "bound_goals", first_field)),
    "no stays goal": (ONE_STEP, trivial("stays")),
    "no stable goal": (STABLE, trivial("stable")),
    "no strong goal": (STRONG, trivial("strong")),
    "no defined goal": (PARTIAL, trivial("defined")),
}


@pytest.mark.costly(per_commit=7)
@pytest.mark.parametrize(("text", "fault"), FAULTS.values(), ids=FAULTS)
@pytest.mark.slow
def test_a_planted_fault_is_noticed(text, fault, monkeypatch) -> None:
    monkeypatch.setattr(*fault)
    with pytest.raises(FalseProof):
        validate_plan(build_full_plan(spec(text)), work=2_000_000)


def test_each_proof_is_validated(monkeypatch) -> None:
    text = STEPS + "liveness Done\n    eventually todo == {}\nproof Done\n    decreases todo\n"
    monkeypatch.setattr(
        *instead(RankingObligations, "generate_all", lambda found, _: tuple(map(proved_by_form, found)))
    )
    with pytest.raises(FalseProof):
        verdict(text)


def proved_by_form(o):
    return replace(o, goal=t.TRUE, decided="form")


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("text", [WEAK, ONE_STEP, STABLE, STRONG, PARTIAL, COUNTED, QUEUES], ids=range(7))
def test_the_real_formulas_agree_with_the_interpreter(text) -> None:
    assert validate_plan(build_full_plan(spec(text)), work=400_000).steps > 50


@pytest.mark.costly
@pytest.mark.slow
def test_wrong_and_random_rankings_raise_no_alarm() -> None:
    wrong = [path.read_text(encoding="utf-8") for path in sorted((CASES / "false_rankings").iterdir())]
    texts = [*wrong, *(Generator(seed).spec(3, choices=seed // 20) for seed in range(24))]
    texts += (LabelGenerator(seed).spec(3, choices=seed % 2) for seed in range(3))
    assert all(validate_plan(build_full_plan(spec(text)), work=60_000).states for text in texts)
