"""A spec with sparse maps behaves like the same spec with total maps."""

from dataclasses import replace

from quorate.language import ir
from quorate.language.load import with_total_maps
from quorate.search.check import check

from tests.fuzz.case import ALL_FINDINGS, Case, Finding


def total_maps_agree(case: Case) -> Finding | None:
    """Both have the same results, and the same numbers of states and steps, up to the same depth."""

    def summary(spec: ir.Spec) -> object:
        found = check(spec, spec.instances[0], replace(ALL_FINDINGS, depth=case.depth))
        results = [(p.name, p.status, p.trace and len(p.trace.steps)) for p in found.properties]
        return found.census.states, [action.taken for action in found.census.actions], results

    sparse, total = summary(case.spec), summary(with_total_maps(case.spec))
    return None if sparse == total else Finding("total_maps_agree", "results", f"sparse: {sparse}, total: {total}")
