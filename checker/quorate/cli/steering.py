"""The options that steer a search: `--from`, `--run`, `--via` and `--waypoints`."""

import functools
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.errors import usage_error

if TYPE_CHECKING:
    from quorate.cli.exit_codes import Exit
    from quorate.cli.exploration import Exploration


run_option = click.option("--run", "about", metavar="NAME", help="With --from, take the run for this property.")


def check_run_option(saved: str | None, about: str | None) -> None:
    """Raises SpecError (Q0713) for `--run` without `--from`."""
    if about is not None and saved is None:
        raise usage_error("Q0713", "`--run` needs `--from`", "add `--from FILE.json`, the file with the run")


def steering_options(body: Callable[..., Exit]) -> Callable[..., Exit]:
    """Adds the options that steer a search. They become the `route` of the argument `run`."""

    @click.option("--from", "saved", type=click.Path(), metavar="FILE.json", help="Start at the end of a saved run.")
    @run_option
    @click.option("--via", multiple=True, metavar="EXPR", help="Pass through a state where EXPR is true; repeatable.")
    @click.option("--waypoints", type=click.Path(), metavar="FILE", help="Like --via, with one EXPR on each line.")
    @functools.wraps(body)
    def command(
        run: Exploration,
        saved: str | None,
        about: str | None,
        via: tuple[str, ...],
        waypoints: str | None,
        **given: Any,
    ) -> Exit:
        check_run_option(saved, about)
        if saved is not None or via or waypoints is not None:
            from quorate.check.steering.route import Route
            from quorate.check.steering.saved_runs import read_run
            from quorate.check.steering.waypoints import read_waypoints, waypoints_from_texts

            start = None if saved is None else read_run(saved, about, run.instances)
            listed = () if waypoints is None else read_waypoints(waypoints)
            given_as = [("--from", saved), ("--run", about), ("--waypoints", waypoints), *(("--via", v) for v in via)]
            words = tuple(word for option, value in given_as if value is not None for word in (option, value))
            run = replace(run, route=Route(start, (*listed, *waypoints_from_texts(via))), route_options=words)
        return body(run=run, **given)

    return command
