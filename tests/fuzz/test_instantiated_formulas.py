"""Instances do not refute random formulas that have a model. Quantifiers alternate more often here than in specs."""

from contextlib import closing
from random import Random

import pytest
import z3
from quorate.language import types as ty
from quorate.language.load import load_source
from quorate.prove.logic import terms as t
from quorate.prove.logic.normal_forms import to_skolem_clauses
from quorate.prove.logic.symbols import LogicVariable, SpecVariable, Uninterpreted
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.finite_scope import FiniteCheck
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.instantiation.search import refute_by_instantiation
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.source import Source

from tests.catalogue import seeds
from tests.fuzz.planted import Edit
from tests.fuzz.solvers import solving_here

pytestmark = pytest.mark.slow

ORDER = ty.Order("T")
SPEC = "spec S\norder T from zero\nstate x: T = zero\naction a\n    x := x.next\ninvariant I\n    zero <= x\n"


def term(random, variables):
    x = random.choice(variables or [t.built_in("zero", ORDER)])
    steps = (t.built_in(kind, ORDER, x) for kind in ("next", "previous"))
    return random.choice([*[x] * 5, *steps, t.app(Uninterpreted(SpecVariable("f")), (x,), ORDER)])


def formula(random, depth, variables=()):
    if depth == 0:
        a, b = term(random, variables), term(random, variables)
        atom = random.choice([t.eq(a, b), t.le(a, b), t.app(Uninterpreted(SpecVariable("r")), (a, b), t.BOOL)])
        return random.choice([atom, t.not_(atom)])
    if random.random() < 0.6:
        x = t.var(LogicVariable("x", depth), ORDER)
        return random.choice([t.forall, t.exists])([x], formula(random, depth - 1, (*variables, x)))
    return random.choice([t.and_, t.or_, t.iff])(*(formula(random, depth - 1, variables) for _ in range(2)))


def refuted(seed):
    random, writer = (
        Random(seed),
        ScriptWriter(
            build_full_plan(load_source(Source("s.spec", SPEC)).spec).vocabulary, ENCODINGS["instances"].style
        ),
    )
    for number in range(40):
        true = []
        with solving_here(), closing(FiniteCheck(FiniteScope({ORDER: 1 + number % 3}, ()), 1.0)) as check:
            for f in (formula(random, 4) for _ in range(10)):
                true.append(
                    f if check.find_model([check.grounder.ground_closed_formula(t.and_(f, *true))]) else t.not_(f)
                )
        script = writer.write_script([Assumption("fact", f) for f in true], t.FALSE)
        if (
            refute_by_instantiation(vars(script) | {"unlikely": (), "seed": 0, "steps": 200_000}, z3.main_ctx())[
                "answer"
            ]
            == "unsat"
        ):
            return script.text
    return None


@pytest.mark.costly
@pytest.mark.parametrize("seed", seeds(range(8), 1))
def test_formulas_with_a_model_are_not_refuted(seed):
    assert refuted(seed) is None


@pytest.mark.parametrize(
    "fault",
    [("new(v.sort, f.free)", "new(v.sort)"), ("next(numbers)", "next(numbers) if free else int(sort == t.BOOL) - 1")],
)
def test_a_fault_in_the_normal_form_is_found(fault, monkeypatch):
    monkeypatch.setattr(to_skolem_clauses, "__code__", Edit(to_skolem_clauses, *fault).code())
    assert refuted(0) is not None
