"""`python -m bench.waits PATH…`: the wait after an edit, for specs or directories of specs.

Each run has one thread, and a cache with the compiled runtime but nothing about its spec. Runs alternate with those of
the baseline. Times are CPU seconds, and include the C compiler.

`--measure answer` is all of `quorate check`. `start` ends at the search's first report of progress. `search` runs the
plain search up to `--states`: the rate is that of the second half, and the rate and memory are without the compiler.
"""

import json
import os
import re
import shutil
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from statistics import median
from typing import TYPE_CHECKING

import click

from bench.measure import Failed, baseline_option, python, run, time_limit
from bench.ours import peak_memory
from bench.reach import ROOT, WARM_UP

if TYPE_CHECKING:
    from quorate.search.progress import Progress

Figures = dict[str, float]


def search(path: str, instance: str, states: int, seconds: float) -> None:
    """Search up to a number of states, or for 0 until the first report. Prints the figures as JSON."""
    import quorate
    from quorate.support.budget import Stopped

    figures: Figures = {}
    early: list[tuple[int, float]] = []

    def watch(now: Progress) -> None:
        if now.states <= states / 2:
            early.append((now.states, time.process_time()))
        elif now.states >= states:
            if not figures:
                figures["CPU s"] = sum(os.times()[:4])
                if states and early:
                    figures["states/s"] = (now.states - early[-1][0]) / (time.process_time() - early[-1][1])
                    figures.update({"states": now.states, "MiB": peak_memory() / 2**20})
            raise Stopped("time")

    spec = quorate.load(path)
    spec.check(instance, engine="plain" if states else "auto", threads=1, timeout=seconds, progress=watch)
    if not figures or (states and not early):
        raise SystemExit("the search is too short for this measurement, or the time limit has ended it")
    print(json.dumps(figures))


def answer(start: Sequence[str], path: Path, instance: str, seconds: float) -> Figures:
    """The time of a whole command, with its states or the steps of its counterexample."""
    check = ["-m", "quorate", "check", str(path), "-i", instance, "--jobs=1", f"--time-limit={seconds:g}"]
    done = run([*start, *check], codes=(0, 1))
    verdict = re.search(r"^(?:holds|violated): .*", done.output, re.MULTILINE)
    if verdict is None:
        raise Failed(f"no verdict: {done.output.strip()[-200:]}")
    counts = re.findall(r"(\d+) (?:reachable )?(states|steps)", verdict[0].replace(",", ""))
    return {"CPU s": done.cpu} | {what: int(count) for count, what in counts}


def measured(checkout: Path, warm: Path, path: Path, instance: str, states: int | None, seconds: float) -> Figures:
    """One run with a copy of the `warm` cache. Without `states`, it is the whole command."""
    with tempfile.TemporaryDirectory() as scratch:
        start = python(checkout, shutil.copytree(warm, Path(scratch) / "cache"))
        if states is None:
            return answer(start, path, instance, seconds)
        program = f"from bench.waits import search; search({str(path)!r}, {instance!r}, {states}, {seconds})"
        return dict(json.loads(run([*start, "-c", program], ROOT).output.splitlines()[-1]))


def print_rows(name: str, rounds: Sequence[Sequence[Figures]]) -> None:
    """A line with the medians of each figure. A round has one run of each checkout."""
    for what in dict.fromkeys(key for each in rounds[0] for key in each):
        values = [median(each.get(what, float("nan")) for each in own) for own in zip(*rounds, strict=True)]
        cells = "".join(f"{value:12,.{2 if what == 'CPU s' else 0}f}" for value in values)
        ratio = f"{values[0] / values[1]:12.2f}" if any(values[1:]) else ""
        click.echo(f"{name:24}{what:10}{cells}{ratio}")


@click.command(help=__doc__)
@click.argument("paths", nargs=-1, required=True, type=click.Path(exists=True, resolve_path=True, path_type=Path))
@click.option("-i", "--instance", default="small", show_default=True, help="The instance of each spec.")
@click.option("--measure", type=click.Choice(["answer", "start", "search"]), default="answer", show_default=True)
@click.option("--states", type=click.IntRange(1), default=2_000_000, show_default=True, help="For `search`.")
@baseline_option()
@click.option("--runs", type=click.IntRange(1), default=3, help="Print the medians of this many runs.")
@time_limit(600)
def main(
    paths: Sequence[Path], instance: str, measure: str, states: int, baseline: Path | None, runs: int, limit: float
) -> None:
    until, failed = {"answer": None, "start": 0, "search": states}[measure], False
    with tempfile.TemporaryDirectory() as scratch:
        caches = [(checkout, Path(scratch) / str(i)) for i, checkout in enumerate(filter(None, (ROOT, baseline)))]
        for checkout, cache in caches:
            run([*python(checkout, cache), "-c", WARM_UP], ROOT)
        click.echo(f"{'spec':34}{'now':>12}" + (f"{'baseline':>12}{'ratio':>12}" if baseline else ""))
        for path in (each for given in paths for each in (sorted(given.glob("*.spec")) if given.is_dir() else [given])):
            try:
                rounds = [[measured(*each, path, instance, until, limit) for each in caches] for _ in range(runs)]
                print_rows(path.stem, rounds)
            except Failed as error:
                click.echo(f"{path.stem:24}{error}")
                failed = True
    raise SystemExit(failed)


if __name__ == "__main__":
    main()
