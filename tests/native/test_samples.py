"""Each compiled "holds" is compared with the interpreter, which finds planted faults that are common."""

from dataclasses import replace
from unittest.mock import patch

import pytest
from quorate.check.engines import engine
from quorate.interpret.metered import MeteredInterpreter
from quorate.language import control_paths
from quorate.language import load as loading
from quorate.native import engine as native
from quorate.native import fair_runs
from quorate.native.compiler import affected_properties, code_tree
from quorate.native.compiler.lower.functions import actions
from quorate.native.library import Search
from quorate.reduction import engine as reduced
from quorate.search.answer import End
from quorate.search.check import check
from quorate.search.interpreted import sample
from quorate.search.interpreted.sample import EnginesDiffer
from quorate.search.liveness.check import check_liveness
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.support.budget import UNLIMITED
from quorate.support.work import Meter, TooCostly
from quorate.verdict import Status

from tests.edits import replaced
from tests.effort import counted
from tests.fuzz.planted_reductions import REDUCTION_FAULTS, Fault, planted_reduction
from tests.native import on_disk
from tests.native.agreeing import question_of
from tests.search.exploring import first, interpreter_of, spec_of

pytestmark = pytest.mark.compiler

OPTIONS = Options(threads=2)
CLIMB = """
    sort Node
    state time: 0..400 = 0
    state marked: Set[Node] = {{}}
    action tick
        require {guard}
        time := time + 1
    action mark(n in Node)
        require time == 0
        marked := marked union {{n}}
    invariant Early
        {invariant}
    instance three
        Node = 3
        {deadlock}
"""


def question(text: str, options: Options = OPTIONS) -> Problem:
    spec = spec_of(text)
    return question_of(spec, first(spec), options)


def climb(guard="time < 400", invariant="time <= 400", deadlock="allow deadlock") -> Problem:
    return question(CLIMB.format(guard=guard, invariant=invariant, deadlock=deadlock))


def miscompile(monkeypatch, other: Problem) -> None:
    """Let the compiler translate another problem with the same variables."""
    generate = native.generate
    monkeypatch.setattr(native, "generate", lambda _, *arguments: generate(other, *arguments))


SEARCHES = {
    "with symmetry": lambda asked, _: native.explore(asked, OPTIONS),
    "to a depth": lambda asked, _: native.explore(asked, replace(OPTIONS, depth=390)),
    "without symmetry": lambda asked, _: native.explore(asked, replace(OPTIONS, symmetry=False)),
    "with hashes": lambda asked, _: native.explore(asked, replace(OPTIONS, hash_compact=True)),
}


@pytest.mark.parametrize(
    "name", [*[*SEARCHES][:2], *(pytest.param(n, marks=pytest.mark.slow) for n in [*SEARCHES][2:])]
)
def test_a_violation_that_compiled_code_overlooks_at_great_depth_is_found(name, monkeypatch, tmp_path):
    assert SEARCHES[name](climb(), tmp_path).end in (End.COMPLETE, End.DEPTH)
    miscompile(monkeypatch, climb())
    with pytest.raises(EnginesDiffer, match="`Early` is violated"):
        SEARCHES[name](climb(invariant="time < 300"), tmp_path)


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"guard": "time < 300"}, "has a successor too many"),
        ({"guard": "true"}, "a step is undefined or out of range"),
        ({"deadlock": ""}, "there is a deadlock"),
        ({"invariant": "1 / (400 - time) >= 0"}, "`Early` is undefined"),
    ],
)
def test_other_differences_are_found(changes, said, monkeypatch):
    monkeypatch.setattr(sample, "MIN_WORK_UNITS", 3 * sample.MIN_WORK_UNITS)  # to walk from each sample to the end
    miscompile(monkeypatch, climb())
    with pytest.raises(EnginesDiffer, match=said):
        native.explore(climb(**changes), OPTIONS)


@pytest.mark.slow
def test_a_violation_just_outside_of_a_constraint_is_found(monkeypatch):
    lines = "allow deadlock\n        constraint time < 5"
    miscompile(monkeypatch, climb(deadlock=lines))
    with pytest.raises(EnginesDiffer, match="`Early` is violated"):
        native.explore(climb(invariant="time < 5", deadlock=lines), OPTIONS)


def test_a_missing_step_is_found(monkeypatch):
    miscompile(monkeypatch, climb(guard="time < 9"))
    with pytest.raises(EnginesDiffer, match="lacks a step of `tick`"):
        native.explore(climb(), OPTIONS)


def test_a_state_that_the_search_has_lost_is_found(monkeypatch):
    monkeypatch.setattr(
        Search, "has_state", lambda self, packed, has=Search.has_state: has(self, packed) and any(packed)
    )
    with pytest.raises(EnginesDiffer, match="it has missed a state that 0 steps lead to"):
        native.explore(climb(), OPTIONS)


@pytest.mark.slow
def test_a_property_that_is_wrongly_not_evaluated_again_is_found(monkeypatch):
    monkeypatch.setattr(affected_properties.AffectedGoals, "goal_bits_of", lambda *_: 0)
    with pytest.raises(EnginesDiffer, match="`Early` is violated"):
        native.explore(climb(invariant="size(marked) < 2"), OPTIONS)


SKIPPED = """
    sort Node
    state owner: Node? = none
    state shut: Bool = false
    state warned: Set[Node] = {}
    define to_warn(n in Node) = if shut then {} else {n}
    action own(n in Node)
        owner := n
    action shut_down
        shut := true
        warned := to_warn(the owner)
    invariant NobodyIsWarned
        warned == {}
    instance two
        Node = 2
"""


@pytest.mark.slow
@pytest.mark.parametrize("explore", [native.explore, reduced.explore], ids=["plain", "reduced"])
def test_an_undefined_argument_that_compiled_code_skips_is_found(explore, monkeypatch):
    monkeypatch.setattr(control_paths.build, "evaluate_after", lambda _, body: body)
    with pytest.raises(EnginesDiffer, match="a step is undefined"):
        explore(replace(question(SKIPPED), deadlock=False), OPTIONS)


@pytest.mark.slow
def test_a_search_on_disk_has_the_same_samples_and_is_compared(monkeypatch, tmp_path):
    on_disk.shrink(monkeypatch)
    compare, seen = native.compare_with_interpreter, []

    def noting(problem, program, library, stored, answer):
        seen.append((type(stored).__name__, set(stored.samples())))
        compare(problem, program, library, stored, answer)

    monkeypatch.setattr(native, "compare_with_interpreter", noting)
    asked = on_disk.commit()
    depth = native.explore(asked, replace(on_disk.OPTIONS, budget=UNLIMITED, threads=1)).depth
    native.explore(asked, replace(on_disk.OPTIONS, budget=UNLIMITED))
    on_disk.on_disk(asked, tmp_path / "right")
    assert [name for name, _ in seen] == ["Search", "Search", "DiskResults"]
    assert seen[0][1] == seen[1][1] == seen[2][1] and {each.depth for each in seen[0][1]} == set(range(depth + 1))
    miscompile(monkeypatch, asked)
    witness = next(goal for goal in asked.goals if goal.kind == "reachable")
    goals = tuple(replace(goal, clauses=witness.clauses) if goal.is_violation else goal for goal in asked.goals)
    with pytest.raises(EnginesDiffer, match="is violated"):
        on_disk.on_disk(replace(asked, goals=goals), tmp_path / "wrong")
    assert seen[-1][0] == "DiskResults"


TOKEN = """
    sort Node
    constant first: Node
    message Token to Node
    network {network}
    role Node
        durable inside: Bool = false
        on Token
            inside := true
        action pass(n in Node)
            require inside and n != self
            inside := false
            send Token to n
    initially
        send Token to first
    invariant Fine
        {invariant}
    instance three
        Node = 3
        first = n0
        allow deadlock
"""


@pytest.mark.slow
def test_states_that_the_reduced_search_does_not_cover_are_found():
    """The property is true, so only the test of the states can notice that the messages of `initially` are dropped."""
    asked = question(TOKEN.format(network="lossy, duplicating, reordering", invariant="true"))
    assert reduced.explore(asked, OPTIONS).end is End.COMPLETE
    dropped = Fault(
        0, "exploration/expansion.c", (("send(w, state, sent, true)", "send(w, state, w->search->no_messages, true)"),)
    )
    with (
        patch.dict(REDUCTION_FAULTS, dropped=dropped),
        planted_reduction("dropped"),
        pytest.raises(EnginesDiffer, match="does not cover a state that 0 steps lead to"),
    ):
        reduced.explore(asked, OPTIONS)


OFFER = """
    sort Node
    message Offer(high: Bool) to Node
    network lossy, duplicating, reordering
    role Node
        durable offered: Bool = false
        durable taken: Bool? = none
        action offer(high in Bool)
            require not offered
            offered := true
            send Offer(high) to each n in Node where n != self
        on Offer(m)
            taken := m.high
    invariant Fine
        forall n in Node: n.offered or not n.offered
    instance two
        Node = 2
        allow deadlock
"""


@pytest.mark.slow
def test_a_state_that_is_subsumed_despite_another_inbox_is_found():
    """Both offers lead to the same fields, so only the inboxes tell the states apart."""
    assert reduced.explore(question(OFFER), OPTIONS).end is End.COMPLETE
    with planted_reduction("subsumption_ignores_inboxes"), pytest.raises(EnginesDiffer, match="does not cover a state"):
        reduced.explore(question(OFFER), OPTIONS)


@pytest.mark.slow
def test_a_wider_problem_that_lacks_runs_is_found(monkeypatch):
    reload = loading.reload

    def without_handlers(spec, network):
        wider = reload(spec, network)
        return replace(wider, actions=tuple(action for action in wider.actions if not action.is_handler))

    monkeypatch.setattr(loading, "reload", without_handlers)
    spec = spec_of(TOKEN.format(network="reordering", invariant="not first.inside"))
    with pytest.raises(EnginesDiffer, match="`Fine` is violated"):
        check(spec, first(spec), OPTIONS, engine=engine("reduced"))


def test_a_long_spec_is_sampled_too():
    unused = " or ".join(f"time + {n} == time + time + time" for n in range(20))
    actions = "".join(f"action idle{n}\n        require time < 0\n        require {unused}\n    " for n in range(70))
    text = CLIMB.format(guard="time < 5", invariant="time < 3", deadlock="allow deadlock")
    steps = sample.SampledSteps(question(replaced(text, ("action tick", f"{actions}action tick"))), (), 100_000)
    with pytest.raises(EnginesDiffer, match="`Early` is violated"), steps.explore_then_check():
        steps.add_random_runs([])


def test_the_interpreter_gives_up_within_one_costly_property():
    asked = climb(invariant="forall a, b, c in 0..99: a + b + c >= 0")
    interpreter = MeteredInterpreter(asked.interpreter, Meter(10_000))

    def evaluate():
        with pytest.raises(TooCostly):
            interpreter.holds(asked.goals[0].clauses, next(asked.initial()))

    assert counted(evaluate)[1] < 50_000


# --- the graph of fair runs -------------------------------------------------------------------------

RELAY = """
    sort Node
    order Round from zero
    state time: 0..90 = 0
    state round: Round = zero
    state seen: Set[Node] = {}
    action tick
        require time < 90
        time := time + 1
    action see(n in Node)
        require time == 90
        seen := seen union {n}
    action turn
        require time == 80
        round := round.next
    fair tick
    fair see
    fair turn
    liveness Ends
        eventually seen != {}
    instance three
        Node = 3
        Round = 2
"""


def fair_runs_of(text: str):
    spec = spec_of(text)
    return check_liveness(spec, first(spec), lambda steps, _: fair_runs.native_runs(steps.interpreter, OPTIONS))


@pytest.mark.parametrize(
    ("right", "wrong", "said"),
    [
        ("fair see", "", "a step of `see` or its fairness"),
        pytest.param("require time == 90", "require time == 90 and seen == {}", "`see`", marks=pytest.mark.slow),
        pytest.param("round.next\n", "round\n", "`turn`", marks=pytest.mark.slow),
        pytest.param("time == 80", "time == 80 and round == zero", "a bound disables", marks=pytest.mark.slow),
    ],
)
def test_a_wrong_step_in_the_graph_of_fair_runs_is_found(right, wrong, said, monkeypatch):
    """The compiler gets the changed spec, and the interpreter the right one, or the other way round."""
    compiled, asked = (
        (RELAY, replaced(RELAY, (right, wrong))) if not wrong else (replaced(RELAY, (right, wrong)), RELAY)
    )
    interpreter, generate = interpreter_of(compiled), fair_runs.generate
    monkeypatch.setattr(
        fair_runs, "generate", lambda p, *rest, **more: generate(replace(p, interpreter=interpreter), *rest, **more)
    )
    with pytest.raises(EnginesDiffer, match=said):
        fair_runs_of(asked)


def test_a_wrong_formula_in_the_graph_of_fair_runs_is_found(monkeypatch):
    text, generate = replaced(RELAY, ("seen != {}", "time > 90")), fair_runs.generate

    def all_true(asked, *rest, **more):
        return generate(replace(asked, goals=tuple(replace(g, clauses=()) for g in asked.goals)), *rest, **more)

    monkeypatch.setattr(fair_runs, "generate", all_true)
    with pytest.raises(EnginesDiffer, match="the formula in line 21"):
        fair_runs_of(text)


@pytest.mark.slow
def test_fair_steps_that_are_wrongly_in_one_group_are_found(monkeypatch):
    assert [each.status for each in fair_runs_of(RELAY).properties] == [Status.HOLDS]
    monkeypatch.setattr(actions, "fairness_group_number", lambda parameters: code_tree.Constant(1))
    with pytest.raises(EnginesDiffer, match="a step of `see` or its fairness"):
        fair_runs_of(RELAY)
