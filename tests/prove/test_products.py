"""The linear laws of products and divisions are true, and prove a ring buffer but not its mutants."""

from contextlib import closing
from itertools import product

import pytest
from quorate.prove.logic import terms as t
from quorate.prove.prove import build_full_plan
from quorate.prove.solver import products
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import failed, spec, verdict

RING = """
spec Ring
constant slots: Int
constant items: Int
assume slots > 0 and items > 0
state ring: Map[0..slots-1, 0..items] = [i in 0..slots-1 -> 0]
state written: 0..items = 0
state taken: 0..items = 0
define slot(n in Int) = n % slots
action put
    require written < items and written - taken < slots
    ring[slot(written)] := written
    written := written + 1
action take
    require taken < written
    taken := taken + 1
invariant NothingIsOverwritten
    forall n in taken..written-1: ring[slot(n)] == n
"""
BY_SEARCH = replaced(RING, ("n % slots", "n - slots * (max k in 0..items where k * slots <= n)"))


def test_the_laws_are_true():
    for variables, body, _ in products.product_laws():
        for values in product(range(-7, 8), repeat=len(variables)):
            assert t.substitute(body, {v.name: t.integer(x) for v, x in zip(variables, values, strict=True)}) is t.TRUE


def answers(text, label):
    plan, limit = build_full_plan(spec(text)), seconds_to_steps(0.3)
    (o,) = (o for o in plan.obligations if o.name == label)
    with closing(SolverProcess()) as child:
        for encoding in (each for each in ENCODINGS.values() if each.style.linear):
            script = ScriptWriter(plan.vocabulary, encoding.style).write_script(o.facts, o.goal)
            yield child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"]


@pytest.mark.slow
@pytest.mark.parametrize("text", [RING, BY_SEARCH], ids=["remainder", "greatest multiple"])
def test_a_ring_buffer_is_proved(text):
    assert "unsat" in answers(text, "NothingIsOverwritten by put")
    assert verdict(text).assurance is Assurance.PROVED


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("text", [RING, BY_SEARCH], ids=["remainder", "greatest multiple"])
@pytest.mark.parametrize("edit", [("taken < slots", "taken <= slots"), ("slot(written)", "slot(written + 1)")])
def test_the_laws_do_not_prove_its_mutants(text, edit):
    assert {*answers(replaced(text, edit), "NothingIsOverwritten by put")} <= {"sat", "unknown"}


@pytest.mark.parametrize(
    ("claim", "is_true"),
    [
        ("(exists k in 0..top: 2 * k == n) != (exists k in 0..top: n + 1 == k * 2)", True),
        ("(exists k in 1..n: 2 * k == n) != (exists k in 1..n: 2 * k == n + 1)", False),
        ("exists k in 0..n: 3 * k == n + k", False),
    ],
)
def test_a_multiple_is_found_by_division(claim, is_true):
    text = "spec S\nconstant top: Int\nassume top > 9\nstate n: 0..top = any\naction reset\n    n := 1\n"
    assert (verdict(f"{text}invariant P\n    {claim}\n").assurance is Assurance.PROVED) is is_true


@pytest.mark.parametrize(("kind", "has_key"), [("max", "x < 2"), ("min", "x != 2")])
def test_the_neighbour_of_a_choice_can_be_a_member_whatever_its_key_is(kind, has_key):
    step = f"action pick_one\n    c := {kind} x in 0..3 by (if {has_key} then x else none)\n"
    text = f"spec S\nstate c: 0..3 = 0\n{step}invariant Zero\n    c == 0\n"
    assert failed(verdict(text)) == ["Zero by pick_one"]
