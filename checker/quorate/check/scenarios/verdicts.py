"""Adds the scenarios of an instance to its agenda, and their results to the verdict of its search."""

from collections.abc import Callable
from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language.scenarios import written_scenarios
from quorate.support.budget import Budget
from quorate.verdict import Assurance, Status, Verdict
from quorate.verdict.agenda import Item, Topic


def scenario_agenda(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[Item, ...]:
    """Return the items of an instance that no search decides."""
    names = (scenario.name for scenario in written_scenarios(spec, decl.name))
    return tuple(Item(Topic.PROPERTY, name.text, span_place(name.span)) for name in names)


def check_with_scenarios(
    spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget, search: Callable[[], Verdict]
) -> Verdict:
    """Run the scenarios of an instance and then its `search`. Raises SpecError if a scenario has an error."""
    if not (scenarios := written_scenarios(spec, decl.name)):
        return search()
    from quorate.check.scenarios.running import run_scenarios

    results = run_scenarios(spec, decl, scenarios, budget)
    verdict = search()
    if verdict.assurance is Assurance.EXHAUSTIVE and any(each.status is Status.VIOLATED for each in results):
        verdict = replace(verdict, assurance=Assurance.VIOLATED)
    agenda = verdict.agenda and (*verdict.agenda, *scenario_agenda(spec, decl))
    return replace(verdict, properties=(*verdict.properties, *results), agenda=agenda)


def check_only_scenarios(spec: ir.Spec, decl: ir.InstanceDecl, budget: Budget) -> Verdict:
    """Run the scenarios of an instance without a search. Raises SpecError if a scenario has an error."""
    from quorate.check.scenarios.running import run_scenarios

    results = run_scenarios(spec, decl, written_scenarios(spec, decl.name), budget)
    assurance = Assurance.VIOLATED if any(each.status is Status.VIOLATED for each in results) else Assurance.SELECTED
    sizes = instantiate(spec, decl).sizes
    return Verdict(spec.name, decl.name, "interpreter", assurance, results, sizes, seconds=budget.clock.seconds)
