"""`python -m bench`: measures this engine and other tools on the same state graphs, and prints a table for each case.

The first line of the output is the time of a check with 42 states, which is the time for starting the program.

`states/CPU s` is the number of distinct states per CPU second. `ratio` compares it with SPIN, or with the first row if
there is no row for SPIN.
"""

import argparse
import platform
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import islice
from pathlib import Path
from statistics import median

from quorate.support.machine import cores

from bench import cases, tools
from bench.measure import Failed, Sample, medians, run
from bench.tlc import tlc_command

Row = tuple[str, Sample | str]
Configuration = Callable[[Path], Iterator[Sample]]
COLUMNS = ("states", 12), ("transitions", 14), ("CPU s", 9), ("wall s", 9), ("states/CPU s", 14), ("bytes/state", 13)
HEAD = " " * 35 + "".join(f"{name:>{width}}" for name, width in (*COLUMNS, ("compile s", 11), ("ratio", 8)))


def search_configurations(case: cases.Case, baseline: Path | None) -> Iterator[tuple[str, Configuration]]:
    if case.peers is not None:
        yield "SPIN, exact, depth first", partial(tools.spin, case)
    threads, search = cores(), partial(tools.quorate, case)
    ours = {"1 thread": search, f"{threads} threads": partial(search, threads=threads)}
    if case.properties is not None:
        ours["1 thread, all properties"] = partial(search, everything=True)
    ours["1 thread, symmetry"] = partial(search, symmetry=True)
    for name, configuration in ours.items():
        yield f"Quorate, {name}", configuration
        if baseline is not None:
            yield f"before, {name}", partial(configuration, checkout=baseline)


def command_configurations(case: cases.Case, jar: Path | None) -> Iterator[tuple[str, Configuration]]:
    """The time from the text of a model to the verdict."""
    if case.peers is not None:
        yield "SPIN", partial(tools.spin_command, case)
    if jar is not None:
        yield "TLC, 1 worker, all properties", partial(tlc_command, case, jar)
    yield "Quorate, 1 thread, all properties", partial(tools.quorate_command, case)


def liveness_configurations(case: cases.Case) -> Iterator[tuple[str, Configuration]]:
    """The search alone, and the check of liveness: in SPIN including the search, in Quorate in addition to it."""
    yield "SPIN, search", partial(tools.spin, case)
    yield "SPIN, liveness", partial(tools.spin, case, liveness=True)
    yield "Quorate, search", partial(tools.quorate, case)
    yield "Quorate, liveness", partial(tools.quorate, case, liveness=True)


def rows(configurations: Iterable[tuple[str, Configuration]], runs: int) -> Iterator[Row]:
    """Measure each configuration. The runs alternate, so that other load on the machine affects all."""
    with tempfile.TemporaryDirectory(prefix="quorate-bench-") as scratch:
        started = {name: start_tool(_folder(Path(scratch), name)) for name, start_tool in configurations}
        found: dict[str, list[Sample] | str] = {name: [] for name in started}
        for _ in range(runs):
            for name, samples in started.items():
                _add(found, name, samples)
    for name, samples_or_failure in found.items():
        yield name, samples_or_failure if isinstance(samples_or_failure, str) else medians(samples_or_failure)


def tables(
    case: cases.Case, runs: int, rumur: bool, baseline: Path | None, jar: Path | None
) -> Iterator[tuple[str, list[Row]]]:
    """The titles and rows of the tables of a case."""
    if case.liveness:
        yield case.name, list(rows(liveness_configurations(case), runs))
        return
    searches = list(rows(search_configurations(case, baseline), runs)) if case.search else []
    if rumur and case.peers is not None and case.peers.murphi is not None:
        searches += rows([("Rumur, 1 thread, one run", partial(tools.rumur, case, 1))], 1)
    if searches:
        yield case.name, searches
    if case.whole_command:
        yield f"{case.name}, whole command", list(rows(command_configurations(case, jar), runs))
    if case.whole_command and case.peers is not None:
        compiled = {"SPIN's verifier": tools.spin, "Quorate, whole command": tools.quorate_compiled}
        yield f"{case.name}, both compiled", list(rows(((n, partial(f, case)) for n, f in compiled.items()), runs))


def _folder(scratch: Path, name: str) -> Path:
    folder = scratch / "".join(c if c.isalnum() else "_" for c in name)
    folder.mkdir(parents=True)
    return folder


def _add(found: dict[str, list[Sample] | str], name: str, samples: Iterator[Sample]) -> None:
    known = found[name]
    if isinstance(known, str):
        return
    try:
        known += islice(samples, 1)
    except Failed as reason:
        found[name] = str(reason)


def table(title: str, measured: list[Row]) -> Iterator[str]:
    yield title
    yield HEAD
    rates = [s.states / s.cpu for _, s in measured if isinstance(s, Sample)]
    for name, sample in measured:
        if isinstance(sample, str):
            yield f"  {name:33}  {sample}"
            continue
        rate = sample.states / max(sample.cpu, 1e-6)
        yield (
            f"  {name:33}{sample.states:>12,}{sample.transitions:>14,}{sample.cpu:>9.3f}{sample.wall:>9.3f}"
            f"{rate:>14,.0f}{sample.memory / sample.states:>13,.1f}{sample.compile:>11.2f}{rate / rates[0]:>7.2f}x"
        )


def start(runs: int) -> float:
    """The CPU seconds of a check with very few states."""
    command = [sys.executable, "-m", "quorate", "check", str(cases.ROOT / "specs" / "peterson.spec"), "-i", "two"]
    return median(run(command, cases.ROOT).cpu for _ in range(runs))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bench", description=__doc__)
    parser.add_argument("--small", action="store_true", help="run only the cases that take a few seconds")
    parser.add_argument("--rumur", action="store_true", help="also run Rumur, once for each case; this takes minutes")
    parser.add_argument("--runs", type=int, default=3, help="number of runs; the output has the medians (default: 3)")
    parser.add_argument("--case", action="append", help="run only cases whose names contain this text; repeatable")
    parser.add_argument("--baseline", type=lambda text: Path(text).resolve(), help="another checkout to compare with")
    parser.add_argument(
        "--tlc", type=lambda text: Path(text).resolve(), metavar="JAR", help="also run TLC beside each whole command"
    )
    options = parser.parse_args()
    print(f"{platform.machine()}, {cores()} cores, medians of {options.runs} runs")
    print(f"start: {start(options.runs):.2f} CPU s\n", flush=True)
    for case in cases.SMALL if options.small else cases.FULL:
        if options.case and not any(part.lower() in case.name.lower() for part in options.case):
            continue
        for title, measured in tables(case, options.runs, options.rumur, options.baseline, options.tlc):
            print(*table(title, measured), "", sep="\n", flush=True)


if __name__ == "__main__":
    main()
