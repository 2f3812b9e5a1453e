"""`quorate simulate`: takes random walks through the instances of specs."""

from typing import TYPE_CHECKING

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.options import module_options, run_options, time_limit_option
from quorate.cli.output.prints import MAX_LINES, show_prints
from quorate.support.budget import Budget
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.cli.exploration import Exploration
    from quorate.search.progress import OnProgress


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
    from quorate.search.options import Options
    from quorate.search.walks import Walks, fresh_seed

    chosen = Walks(walks, length, fresh_seed() if seed is None else seed)

    def simulate_instance(checker: Checker, budget: Budget, progress: OnProgress) -> Verdict:
        options = Options(budget=budget, stop_at_first=not go_on, deadlock=run.deadlock)
        return checker.simulate(chosen, options, progress)

    with show_prints(run.console.note, MAX_LINES):
        return run.explore_all(simulate_instance, timeout=timeout, seed=chosen.seed, simulates=True)
