"""Adds the results of scenarios to the verdict of a search."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from quorate.language import ir
from quorate.search.agenda import scenario_agenda
from quorate.support.budget import Budget
from quorate.verdict import Assurance, Status, Verdict


def check_with_scenarios(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, search: Callable[[], Verdict]
) -> Verdict:
    """Run the scenarios of an instance and then its `search`. Raises SpecError if a scenario has an error."""
    if not decl.scenarios:
        return _note_dropped_scenarios(search(), spec)
    from quorate.check.scenarios.running import run_scenarios

    results = run_scenarios(spec, decl, budget)
    verdict = search()
    if verdict.assurance is Assurance.EXHAUSTIVE and any(each.status is Status.VIOLATED for each in results):
        verdict = replace(verdict, assurance=Assurance.VIOLATED)
    agenda = verdict.agenda and (*verdict.agenda, *scenario_agenda(decl))
    return replace(verdict, properties=(*verdict.properties, *results), agenda=agenda)


def _note_dropped_scenarios(verdict: Verdict, spec: ir.Spec) -> Verdict:
    written = (scenario for decl in spec.instances if decl.name == verdict.instance for scenario in decl.scenarios)
    notes = (f"`scenario {each.name}` is not run: sizes were set from outside the file" for each in written)
    return replace(verdict, notes=(*verdict.notes, *notes))
