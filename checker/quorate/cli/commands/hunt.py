"""`quorate hunt`: searches for violations in instances that are too large to explore."""

from typing import TYPE_CHECKING

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.options import memory_option, module_options, run_options, threads_option, time_limit_option
from quorate.cli.steering import steering_options
from quorate.support.budget import Budget

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.cli.exploration import Exploration
    from quorate.search.progress import OnProgress
    from quorate.verdict import Verdict


@run_options("hunt")
@time_limit_option("Time limit for each instance; default: 1m.")
@memory_option
@threads_option
@click.option("--seed", type=click.IntRange(0), metavar="N", help="Seed of the random numbers, to repeat a hunt.")
@click.option("--continue", "go_on", is_flag=True, help="Continue after a violation, to find one for each property.")
@module_options
@steering_options
def command(
    run: Exploration, timeout: float | None, memory: int | None, threads: int | None, seed: int | None, go_on: bool
) -> Exit:
    """Search for violations in the instances of each FILE, for instances that are too large to explore.

    Finds bugs that need many more steps than `check` reaches. A counterexample is real, but may not be a shortest one.
    A hunt without a violation proves nothing, and ends with exit code 4. FILE can also be a TLA+ module.
    """
    from quorate.hunt.hunt import TIMEOUT
    from quorate.hunt.rounds import Hunt
    from quorate.search.options import Options
    from quorate.search.walks import fresh_seed

    plan = Hunt(fresh_seed() if seed is None else seed)

    def hunt_instance(checker: Checker, budget: Budget, progress: OnProgress) -> Verdict:
        options = Options(
            budget=budget, stop_at_first=not go_on, deadlock=run.deadlock, threads=threads, arguments=run.arguments
        )
        return checker.hunt(plan, options, progress)

    return run.explore_all(hunt_instance, timeout=timeout or TIMEOUT, memory=memory, seed=plan.seed)
