"""The laws of `reach` are true, prove some designs about graphs, and prove none of their mutants."""

import pytest
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import Graph
from quorate.prove.planning import reach
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.finite_scope import FiniteCheck, UnsatCore, uniform_scope
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.prove.witness.existence import solver_finds_witness
from quorate.source import SpecError
from quorate.verdict import Assurance

from tests.catalogue import seeds
from tests.edits import replaced
from tests.fuzz.graph_specs import graphs_text
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


FOLDERS = """
spec Folders
sort Folder
state parent: Map[Folder, Folder?] = [f in Folder -> none]
define above(f in Folder) = reach x in {f} by parent[x]
action move(f in Folder, target in Folder)
    require f not in above(target)
    parent[f] := target
action detach(f in Folder)
    parent[f] := none
invariant NoCycle
    forall f in Folder: parent[f] != none => f not in above(the parent[f])
"""

FLOOD = """
spec Flood
sort Node
constant root: Node
constant links: Map[Node, Set[Node]]
assume Connected
    forall n in Node: n in reach m in {root} by links[m]
state knows: Set[Node] = {root}
state told: Set[Node] = {}
action tell(n in knows minus told)
    knows := knows union links[n]
    told := told union {n}
invariant Complete
    knows subset told => forall n in Node: n in knows
lemma Passed
    root in knows
    forall n in told: links[n] subset knows
"""

CELLS = """
spec Cells
sort Cell
state roots: Set[Cell] = {}
state points: Map[Cell, Set[Cell]] = any
state free: Set[Cell] = Cell
define live = reach c in roots by points[c]
action allocate(c in free)
    free := free minus {c}
    points[c] := {}
    roots := roots union {c}
invariant NothingDangles
    live intersect free == {}
"""

CHAIN = """
spec Chain
sort Node
constant head: Node
constant after_: Map[Node, Node?]
define behind(n in Node) = reach x in {n} by after_[x]
state visited: Set[Node] = {}
action visit(n in behind(head))
    visited := visited union {n}
invariant InLine
    forall a, b in visited: a in behind(b) or b in behind(a)
lemma InChain
    visited subset behind(head)
"""

DESIGNS = {
    "a graph that changes": (FOLDERS, "NoCycle by move", "f not in above(target)", "f != target"),
    "induction on the goal": (FLOOD, "Complete by tell", "{root} by links[m]", "{root, n} by links[m]"),
    "the first edge": (CELLS, "NothingDangles by allocate", "points[c] := {}", "points[c] := points[c] minus {c}"),
    "one successor": (CHAIN, "InLine by visit", "Map[Node, Node?]", "Map[Node, Set[Node]]"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", DESIGNS)
def test_a_design_is_proved(name):
    assert verdict(DESIGNS[name][0]).assurance is Assurance.PROVED


@pytest.mark.slow
@pytest.mark.parametrize("name", DESIGNS)
def test_the_laws_do_not_prove_its_mutant(name):
    """A proof would stop at the counterexample of a finite scope, so the solver gets the facts directly."""
    text, label, *edit = DESIGNS[name]
    plan, child, limit = build_full_plan(spec(replaced(text, tuple(edit)))), SolverProcess(), seconds_to_steps(0.01)
    (o,) = (o for o in plan.obligations if o.name == label)
    for encoding in (ENCODINGS["marks"], ENCODINGS["plain"]):
        script = ScriptWriter(plan.vocabulary, encoding.style).write_script(o.facts, o.goal)
        assert child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"] in (
            "sat",
            "unknown",
        )
    child.close()


@pytest.mark.costly
@pytest.mark.slow
def test_a_counterexample_has_a_real_path():
    found = verdict(replaced(FOLDERS, ("f not in above(target)", "f != target and parent[target] != f")))
    (failure,) = (o.failure for o in found.obligations if o.failure is not None)
    assert failure.sizes == (("Folder", "3"),) and failure.reachable
    assert any(" == f" in fact for fact in failure.relevant)


@pytest.mark.slow
@pytest.mark.parametrize("number", seeds(range(1, 25), 2))
def test_the_laws_hold_in_all_small_structures(number):
    plan = build_full_plan(spec(graphs_text(0, number)))
    laws = {fact.formula for o in plan.obligations for fact in o.givens if fact.law}
    check = FiniteCheck(uniform_scope(plan, 3 if plan.spec.sorts else 2), 10.0)
    assert laws
    for law in laws:  # together they can exceed the limit of one query
        assert isinstance(check.decide((), law, smallest=False, model=False), UnsatCore)
    check.close()


def test_the_validation_finds_a_wrong_law(monkeypatch):
    def symmetric(graph: Graph):
        a, b, *_ = reach._element_variables(graph.sort)
        yield t.forall((a, b), t.implies(graph.path(a, b), graph.path(b, a)))

    monkeypatch.setattr(reach, "_basic_path_laws", symmetric)
    with pytest.raises(FalseProof, match="the formulas of the proof differ from the spec"):
        validate_plan(build_full_plan(spec(CHAIN)))


def test_a_model_of_the_solver_is_no_witness():
    """No node has a link, so only one is connected. A solver that ignores the meaning of paths finds two."""
    plan = build_full_plan(
        spec(replaced(FLOOD, ("state knows", "assume forall n in Node: links[n] == {}\nstate knows")))
    )
    assert not solver_finds_witness(plan, (*plan.axioms, *plan.initial), {"Node": 2})


@pytest.mark.parametrize(
    ("formula", "reason"),
    [
        ("0 in reach x in {0} by (x + 1) % 3", "only over a sort"),
        ("{} in reach x in {s} by {x minus s}", "only over a sort"),
        ("zero in reach x in s by x.next", "can pass the end"),
        ("zero in reach x in s by (if size(s) > 2 then s else {})", "depend on a `size`"),
    ],
)
def test_other_forms_are_refused(formula, reason):
    text = (
        f"spec S\norder T from zero\nstate s: Set[T] = any\naction clear\n    s := {{}}\ninvariant P\n    {formula}\n"
    )
    with pytest.raises(SpecError) as error:
        build_full_plan(spec(text))
    (found,) = error.value.diagnostics
    assert found.code == "Q0902" and reason in found.message
