"""Validation: the formulas of a plan, and the solver's text, agree with the interpreter in arbitrary states."""

from quorate.language.analyses.transit import transit_variables
from quorate.language.load import with_total_maps
from quorate.prove.prove import build_full_plan
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.simulation import validate_network
from quorate.prove.validation.validate import validate_plan

from tests.fuzz.case import Case, Finding

WORK = 120_000


def formulas_agree(case: Case) -> Finding | None:
    """Unlike the validation in a proof, this does not need a property that is true. It tests both networks."""
    try:
        plan = build_full_plan(case.spec)
        validate_plan(plan, work=WORK, text=True)
        if plan.spec is not case.spec and not transit_variables(plan.spec):
            validate_network(plan.constraints.apply_to(with_total_maps(case.spec)), plan.spec)
        if plan.spec.has_abstract_network:
            validate_plan(build_full_plan(case.spec, in_transit=True), work=WORK, text=True)
    except FalseProof as alarm:
        return Finding("", "validation", str(alarm))
    return None
