"""`quorate generate`: writes test scenarios for an implementation as JSON."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from quorate.cli import command_line
from quorate.cli.exit_codes import Exit
from quorate.cli.next_command import Next
from quorate.cli.options import SET_IN_ALL, console_options, instance_option
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document
from quorate.cli.spec_task import SpecTask, spec_task
from quorate.support.resource_limits import ResourceGuard

if TYPE_CHECKING:
    from quorate.scenarios.generation import CoverageGoal, Scenarios


@click.command("generate")
@instance_option
@spec_task(
    overrides=SET_IN_ALL,
    states=50_000,
    most="Explore at most N states of each instance.",
    timeout="Time limit: 90, 5m.",
)
@click.option("-o", "--out", type=click.Path(), metavar="FILE", help="Output file; default: stdout.")
@console_options
def command(task: SpecTask, instances: tuple[str, ...], out: str | None, console: Console) -> Exit:
    """Generate test scenarios from SPEC as JSON.

    Scenarios are short runs that together cover every action and every path through it, every `reachable` property, and
    every limit of the instances. Goals that cannot be covered are reported separately from goals that were not found.
    The exit code is 4 if a goal was not found but may be covered with more states.
    """
    from quorate.cli.output.progress import CountProgress
    from quorate.interpret.instance import selected_instances
    from quorate.scenarios.documents import to_json
    from quorate.scenarios.generation import generate_all

    spec = task.load(console)
    with CountProgress(console, "states") as progress, ResourceGuard(task.timeout):
        decls = selected_instances(spec, instances, task.overrides)
        scenarios = generate_all(spec, decls, task.states, task.timeout, progress)
    save_document(to_json(scenarios), out or "-", console)
    code = _print_summary(scenarios, console)
    if code is Exit.INCONCLUSIVE and not scenarios.interrupted:
        limits = ("--max-states", "--states", "--time-limit", "--timeout")
        words = command_line.adding("--max-states", str(10 * task.states), without=limits)
        console.note(str(Next("search further", words)))
    return Exit.INTERRUPTED if scenarios.interrupted else code


def _print_summary(found: Scenarios, console: Console) -> Exit:
    count = sum(len(suite.scenarios) for suite in found.suites)
    steps = sum(len(scenario.steps) for suite in found.suites for scenario in suite.scenarios)
    console.note(f"{count} scenarios of {steps} steps")
    for goal in found.impossible:
        console.note(f"impossible: {goal}: its conditions are contradictory")
    if found.proved:
        for goal in found.excluded:
            console.note(f"unreachable: {goal}: excluded by the proved invariants")
    for goal in found.missed:
        console.note(f"not covered: {goal}, {_why(found, goal)}", "warn")
    return Exit.OK if found.exhausted or not found.missed else Exit.INCONCLUSIVE


def _why(found: Scenarios, goal: CoverageGoal) -> str:
    """The reason why a goal is not covered."""
    if goal in found.excluded:
        return "which is excluded by the invariants, if they hold; check them with `quorate prove`"
    if found.exhausted:
        return "which is unreachable in these instances"
    return "which was not found within the limit; try a larger `--max-states` or another instance"
