"""`python -m bench.large_modules M.tla… --tlc JAR`: the speed on modules that are too large to finish, beside TLC's.

Each module needs its `M.cfg`. TLC searches with one worker for a fixed time, and Quorate until it has as many states.
The ratios are TLC's CPU time over that of Quorate's whole process, and over that of its search. Quorate then searches
three times as many states, with one thread and with two, for the ratio of wall times and the bytes for each state.
"""

import re
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path
from statistics import median
from typing import NamedTuple

import click

from bench.cases import ROOT
from bench.measure import Failed, jars_option, python, run, time_limit
from bench.tla_models import WARM_UP
from bench.tlc import tlc_start

_FILE = click.Path(exists=True, dir_okay=False, resolve_path=True, path_type=Path)
_SEARCH = """import sys, time
from quorate.search.options import Options
from quorate.support.machine import memory_used
from quorate.tla.direct.check import DirectCheck
from quorate.tla.request import Request
check = DirectCheck(Request(sys.argv[1]))
cpu, memory = time.process_time(), memory_used()
verdict = check.check(Options(states=int(sys.argv[2]), threads=int(sys.argv[3])))
print(verdict.census.states, cpu, verdict.seconds, memory)"""


class Searched(NamedTuple):
    """CPU seconds before and in a search, its wall seconds, and its growth of the memory for each state."""

    start: float
    search: float
    wall: float
    state_bytes: float


class Row(NamedTuple):
    states: float
    start: float
    whole_ratio: float
    search_ratio: float
    two_threads: float
    state_bytes: float

    def text(self, name: str) -> str:
        return "{:28}{:10,.0f}{:9.1f}{:7.1f}{:8.1f}{:11.2f}{:7.0f}".format(name, *self)


def searched(module: Path, states: int, threads: int, warm: str) -> Searched:
    done = run([*python(ROOT, warm), "-c", _SEARCH, str(module), str(states), str(threads)])
    found, start, wall, memory = map(float, done.output.split()[-4:])
    if found < states:
        raise Failed(f"`{module}` has only {found:,.0f} states")
    return Searched(start, done.cpu - start, wall, (done.memory - memory) / found)


def row_of(module: Path, jars: Sequence[Path], limit: float, warm: str) -> Row:
    with tempfile.TemporaryDirectory() as scratch:
        home = shutil.copytree(module.parent, Path(scratch) / "model")
        theirs = run([*tlc_start(jars, home, [f"-Dtlc2.TLC.stopAfter={limit:.0f}"]), module.stem], home)
    states = int(re.findall(r"(\d+) distinct states found", theirs.output.replace(",", ""))[-1])
    ours = searched(module, states, 1, warm)
    one, two = (searched(module, 3 * states, threads, warm) for threads in (1, 2))
    whole = theirs.cpu / (ours.start + ours.search)
    return Row(states, ours.start, whole, theirs.cpu / ours.search, one.wall / two.wall, one.state_bytes)


@click.command(help=__doc__)
@click.argument("modules", nargs=-1, required=True, type=_FILE)
@jars_option(required=True)
@time_limit(20)
def main(modules: Sequence[Path], jars: Sequence[Path], limit: float) -> None:
    rows = list[Row]()
    try:
        with tempfile.TemporaryDirectory() as warm:
            run([*python(ROOT, warm), "-c", WARM_UP])
            click.echo(
                f"{'module':28}{'states':>10}{'start, s':>9}{'whole':>7}{'search':>8}{'2 threads':>11}{'bytes':>7}"
            )
            for module in modules:
                rows.append(row_of(module, jars, limit, warm))
                click.echo(rows[-1].text(f"{module.parent.name}/{module.stem}"[:27]))
    except Failed as error:
        raise click.ClickException(str(error)) from None
    for summary in (median, min, max):
        click.echo(Row(*map(summary, zip(*rows, strict=True))).text(summary.__name__))


if __name__ == "__main__":
    main()
