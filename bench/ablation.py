"""`python -m bench.ablation SOURCE [CASE...]`: the cases that `quorate infer` proves only with one source of clauses.

A CASE is a command of `bench.inference` and one of its names, such as `designs/backup` or `raft/election`.
The default is all of them, which takes hours. Each runs with each seed, with the source and without it. The runs share
their compiled code, but no proofs.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bench.inference import (
    DESIGNS,
    EDITS,
    PROTOCOLS,
    RAFT_PARTS,
    Case,
    files,
    gallery,
    raft_part,
    run_case,
    without_proof,
)
from bench.measure import time_limit
from bench.without_source import SWITCHES

MARGIN = 2
"""A proof counts only if the limit is so many times longer, because the time of a search varies."""

type Times = Sequence[float | None]
"""The CPU seconds of a proof with each seed; None if there is no proof within the limit."""


def list_cases() -> dict[str, Callable[[], Case]]:
    """For the name of each case, a function that makes it."""
    stored = {f"{each.name}/{case.name}": case for each in (PROTOCOLS, DESIGNS, EDITS) for case in files(each)}
    return {
        **{name: partial(replace, case) for name, case in stored.items()},
        **{f"raft/{name}": partial(raft_part, name) for name in RAFT_PARTS},
        **{f"nothing/{name}": partial(without_proof, name) for name in gallery()},
    }


def is_decided(with_source: Times, without_source: Times, limit: float) -> bool:
    """Whether each seed gives a proof with the source, well within the limit, and no seed gives one without it."""
    is_proved = all(seconds is not None and MARGIN * seconds <= limit for seconds in with_source)
    return is_proved and all(seconds is None for seconds in without_source)


def _format_times(times: Times) -> str:
    return "; ".join("not proved" if seconds is None else f"{seconds:.1f}" for seconds in times)


@click.command(help=__doc__)
@click.argument("source", type=click.Choice(list(SWITCHES)))
@click.argument("names", nargs=-1, metavar="[CASE]...")
@click.option("--seed", "seeds", type=int, multiple=True, default=(0, 1), show_default=True, help="Repeatable.")
@time_limit(30)
def main(source: str, names: Sequence[str], seeds: Sequence[int], limit: float) -> None:
    cases = list_cases()
    if unknown := [name for name in names if name not in cases]:
        raise click.UsageError(f"`{unknown[0]}` is not a case; choose from {', '.join(cases)}")
    click.echo("| case | CPU s with the source | without it | decided by it |\n|---|--:|--:|---|")
    with TemporaryDirectory() as compiled:
        for name in names or cases:
            case = cases[name]()
            with_source, without_source = (
                [run_case(replace(case, seed=seed, without=off), limit, compiled=Path(compiled))[0] for seed in seeds]
                for off in ("", source)
            )
            answer = "yes" if is_decided(with_source, without_source, limit) else "no"
            click.echo(f"| {name} | {_format_times(with_source)} | {_format_times(without_source)} | {answer} |")


if __name__ == "__main__":
    main()
