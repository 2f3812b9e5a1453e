"""`quorate simulate`: takes random walks through the instances of specs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.options import module_options, run_options, time_limit_option
from quorate.cli.output.prints import MAX_LINES, show_prints
from quorate.support.budget import Budget
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.check.modules import ModuleInstance
    from quorate.cli.exploration import Exploration


@run_options("simulate")
@click.option("--walks", type=click.IntRange(1), default=100, show_default=True, metavar="N", help="Number of walks.")
@click.option(
    "--length",
    type=click.IntRange(1),
    default=100,
    show_default=True,
    metavar="N",
    help="Maximal number of steps of a walk.",
)
@click.option("--seed", type=click.IntRange(0), metavar="N", help="Seed of the random numbers, to repeat a run.")
@time_limit_option("Time limit for each instance: 90, 5m.")
@click.option("--continue", "go_on", is_flag=True, help="Continue after a violation.")
@module_options
def command(run: Exploration, walks: int, length: int, seed: int | None, timeout: float | None, go_on: bool) -> Exit:
    """Take random walks through the instances of each FILE.

    Violations found are real, but the counterexample may not be a shortest one. Walks without a violation do not prove
    that a property holds. To find deep bugs, use `quorate hunt`.
    """
    from quorate.native.walks.sampling import sample
    from quorate.search.interpreted.simulate import Walks, fresh_seed, simulate
    from quorate.search.problem import Options

    chosen = Walks(walks, length, fresh_seed() if seed is None else seed)

    def explore(spec: Any, decl: Any, budget: Budget, progress: Any) -> Verdict:
        options = Options(budget=budget, stop_at_first=not go_on, deadlock=run.deadlock)
        return simulate(spec, decl, chosen, options, progress, sampler=sample)

    def explore_module(module: ModuleInstance, budget: Budget, progress: Any) -> Verdict:
        return module.simulate(chosen, Options(budget=budget, stop_at_first=not go_on, deadlock=run.deadlock), progress)

    with show_prints(run.console.note, MAX_LINES):
        return run.explore_all(explore, explore_module, timeout=timeout, seed=chosen.seed, simulates=True)
