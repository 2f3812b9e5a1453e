"""`python -m bench.runs`: checks many simulated runs of an example program.

There is one run with all kinds of faults for each seed. Its trace must conform to the spec of the protocol, and the
history of its clients must be linearizable. `tests/models` does the same for a few seeds.
"""

import sys
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import cache, partial
from pathlib import Path

import click
from quorate.conform.conformance import ConformanceOptions
from quorate.conform.runs import RunChecker
from quorate.harness.judge import judge_run, lines_text
from quorate.language import ir
from quorate.language.load import load
from quorate.verdict import Conforms

from models.plan import Features, planned
from models.protocols import PROTOCOLS
from models.simulator import Run, simulate
from models.trace import Json

SPECS = Path(__file__).parent.parent / "specs"
CHUNK = 20  # the number of runs that a process checks before it reports the results


@dataclass
class Tally:
    """The results of some runs. `events` counts the events of the traces. `failures` has seeds and reasons."""

    runs: int = 0
    events: int = 0
    operations: int = 0
    failures: list[tuple[int, str]] = field(default_factory=list)

    def add(self, other: Tally) -> None:
        self.runs += other.runs
        self.events += other.events
        self.operations += other.operations
        self.failures += other.failures


@cache
def specs() -> dict[str, Path]:
    """The files of the specs, by the name of the spec, which is in the headers of traces."""
    found = {}
    for path in sorted(SPECS.glob("*.spec")):
        words = (text.split() for text in path.read_text(encoding="utf-8").splitlines())
        found[next(w[1] for w in words if w[:1] == ["spec"])] = path
    return found


@cache
def spec(name: str) -> ir.Spec:
    return load(specs()[name]).spec


def write_lines(events: Iterable[Json], path: Path) -> str:
    """Write a trace or history to a file. Returns the path."""
    path.write_text(lines_text(events), encoding="utf-8")
    return str(path)


@cache
def checker(name: str) -> RunChecker:
    """The check of the steps. Invariants and branches need a replay, which takes longer than all the rest."""
    return RunChecker(spec(name), options=ConformanceOptions(invariants=False), branches=False)


def fault(run: Run) -> str | None:
    """The reason why a run failed, as a sentence; None if it did not fail."""
    if run.failure:
        return run.failure
    judgement, _ = judge_run(checker(run.trace[0]["spec"]), run.trace, run.history)
    if judgement.trace.answer is Conforms.NO and (event := judgement.trace.fault):
        return f"the trace does not conform: line {event.line}, {event.node} {event.action}"
    if judgement.history is not None and judgement.history.answer != "consistent":
        return f"the history is {judgement.history.answer}"
    return judgement.fault or judgement.doubt or None


def check_runs(protocol: str, features: Features, seeds: range) -> Tally:
    tally = Tally()
    for seed in seeds:
        run = simulate(planned(protocol, seed, features=features), PROTOCOLS[protocol], record=True)
        tally.runs += 1
        tally.events += len(run.trace) - 1
        tally.operations += sum(event["type"] == "ok" for event in run.history)
        if reason := fault(run):
            tally.failures.append((seed, reason))
    return tally


def results(protocol: str, features: Features, seeds: range, jobs: int) -> Iterator[Tally]:
    chunks = [seeds[i : i + CHUNK] for i in range(0, len(seeds), CHUNK)]
    check = partial(check_runs, protocol, features)
    if jobs == 1:
        yield from map(check, chunks)
        return
    with ProcessPoolExecutor(jobs) as pool:
        try:
            yield from pool.map(check, chunks)
        finally:
            pool.shutdown(wait=False, cancel_futures=True)


@click.command()
@click.option("--protocol", type=click.Choice(sorted(PROTOCOLS)), required=True)
@click.option("--runs", default=1000, show_default=True, help="Number of runs, one for each seed.")
@click.option("--seed", default=0, show_default=True, help="The first seed.")
@click.option("--snapshots", is_flag=True, help="Servers replace their logs by snapshots (Raft).")
@click.option("--membership", is_flag=True, help="Servers join and leave (Raft).")
@click.option("--jobs", default=1, show_default=True, help="Number of processes.")
def main(protocol: str, runs: int, seed: int, snapshots: bool, membership: bool, jobs: int) -> None:
    """Check many simulated runs with faults: each trace must conform, and each history must be linearizable.

    The exit code is 0 if no run failed, 1 if a run failed, and 130 if you interrupt it. It then prints how many runs
    were checked.
    """
    features = Features(snapshots, membership)
    if features != Features() and protocol != "raft":
        raise click.UsageError("--snapshots and --membership require --protocol raft")
    began, tally, interrupted = time.monotonic(), Tally(), False
    try:
        for part in results(protocol, features, range(seed, seed + runs), jobs):
            tally.add(part)
            for number, reason in part.failures:
                click.echo(f"seed {number}: {reason}\n  {command_for(protocol, number, features)}")
            click.echo(f"\r{tally.runs} of {runs} runs, {len(tally.failures)} failed", nl=False, err=True)
    except KeyboardInterrupt:
        interrupted = True
    click.echo(err=True)
    done = "all conform, all histories are linearizable" if not tally.failures else f"{len(tally.failures)} failed"
    subject = " ".join((protocol, *features.names))
    of = f"of {runs} runs, interrupted after seed {seed + tally.runs - 1}" if interrupted else "runs"
    click.echo(
        f"{subject}, seeds from {seed}: {tally.runs} {of}: {done}; {tally.events} events, "
        f"{tally.operations} completed operations, {time.monotonic() - began:.0f} s"
    )
    sys.exit(1 if tally.failures else 130 if interrupted else 0)


def command_for(protocol: str, seed: int, features: Features) -> str:
    """The command that writes the trace and the history of a run."""
    options = "".join(f" --{name}" for name in features.names)
    return (
        f"python -m models.simulate --protocol {protocol}{options} --seed {seed} --runs 1 "
        "--trace trace.ndjson --history history.ndjson"
    )


if __name__ == "__main__":
    main()
