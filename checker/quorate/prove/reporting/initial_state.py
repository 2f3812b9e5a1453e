"""Whether a spec has an initial state, as the interpreter confirms. A finite scope can lack terms of a sum."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import closing
from dataclasses import replace

from quorate.language import ir
from quorate.prove.failures.counterexample import state_of
from quorate.prove.logic import terms as t
from quorate.prove.planning.known_start import is_start_known
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.validation.cross_check import starts_somewhere

_SECONDS = 2.0  # for each instance and each scope


def has_initial_state(plan: ProofPlan, scopes: Iterable[FiniteScope]) -> bool:
    """Whether an instance of the spec has one, or a structure in one of the scopes is one."""

    def is_in(scope: FiniteScope) -> bool:
        with closing(FiniteCheck(scope, _SECONDS)) as check:
            model = check.decide((*plan.axioms, *plan.initial), t.FALSE, smallest=False)
            return isinstance(model, FiniteModel) and state_of(plan, model, check, plan.start, initial=True) is not None

    if not is_start_known(plan.spec):
        return False
    return starts_somewhere(_start_of(plan), _SECONDS) or any(map(is_in, scopes))


def _start_of(plan: ProofPlan) -> ir.Spec:
    """The spec without its steps, and without the variables that cannot exclude an initial state. They may be huge."""
    read = {name for formula in plan.spec.initially for name in plan.evaluator.analysis.reads(formula)}
    variables = tuple(v for v in plan.spec.variables if v.initial is None or v.name in read)
    instances = tuple(replace(decl, constraints=(), view=None) for decl in plan.spec.instances)
    return replace(plan.spec, variables=variables, actions=(), instances=instances)
