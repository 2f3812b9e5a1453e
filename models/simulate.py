"""`python -m models.simulate`: runs a protocol under many random plans, and reduces the first run that fails."""

import time
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from pathlib import Path

import click
from quorate.harness.shrink import shrink

from models.plan import Features, Plan, planned, simpler
from models.protocols import PROTOCOLS, Protocol
from models.simulator import Run, simulate
from models.trace import line

CHUNK = 50  # the number of runs between reports of a process


@click.command()
@click.option("--protocol", type=click.Choice(sorted(PROTOCOLS)), required=True)
@click.option(
    "--runs", type=click.IntRange(1), default=1000, show_default=True, help="The number of plans, one for each seed."
)
@click.option("--seed", default=0, show_default=True, help="The first seed.")
@click.option("--nodes", type=click.IntRange(2), help="The number of nodes; by default, each plan chooses.")
@click.option("--snapshots", is_flag=True, help="Servers take snapshots of their logs (Raft).")
@click.option("--membership", is_flag=True, help="Servers join and leave (Raft).")
@click.option("--local-reads", is_flag=True, help="Servers answer reads from their own state, which may be outdated.")
@click.option("--jobs", type=click.IntRange(1), default=1, show_default=True, help="Processes.")
@click.option("--trace", "trace_file", type=click.Path(path_type=Path), help="Writes the trace of the last run.")
@click.option("--history", "history_file", type=click.Path(path_type=Path), help="Writes the history of the last run.")
def main(
    protocol: str,
    runs: int,
    seed: int,
    nodes: int | None,
    snapshots: bool,
    membership: bool,
    local_reads: bool,
    jobs: int,
    trace_file: Path | None,
    history_file: Path | None,
) -> None:
    """Runs PROTOCOL in a simulator that injects faults of the network, the disks and the clocks.

    If a run fails, exits with 1, after it has printed the smallest run found that fails in the same way.
    """
    if (snapshots or membership) and protocol != "raft":
        raise click.UsageError("--snapshots and --membership are for --protocol raft")
    features = Features(snapshots, membership)
    plans = [replace(planned(protocol, s, nodes, features), local_reads=local_reads) for s in range(seed, seed + runs)]
    began, done, events = time.perf_counter(), 0, 0
    for failed, count, seen in _results(plans, jobs):
        done, events = done + count, events + seen
        click.echo(f"\r{done} of {runs} runs", nl=False, err=True)
        if failed is not None:
            click.echo(err=True)
            _report_failure(failed, trace_file, history_file)
            raise SystemExit(1)
    click.echo(err=True)
    if trace_file or history_file:
        _save(simulate(plans[-1], PROTOCOLS[protocol], record=True), trace_file, history_file)
    seconds = time.perf_counter() - began
    click.echo(f"{protocol}: {runs} runs, {events} events, no failure; {seconds:.1f} s")


def _results(plans: list[Plan], jobs: int) -> Iterator[tuple[Plan | None, int, int]]:
    chunks = [plans[i : i + CHUNK] for i in range(0, len(plans), CHUNK)]
    if jobs == 1:
        yield from map(_run_all, chunks)
        return
    with ProcessPoolExecutor(jobs) as pool:
        yield from pool.map(_run_all, chunks)


def _run_all(plans: list[Plan]) -> tuple[Plan | None, int, int]:
    """Return the first plan that fails, the number of runs, and the number of events in them."""
    events = 0
    for count, plan in enumerate(plans, 1):
        run = simulate(plan, PROTOCOLS[plan.protocol])
        events += run.events
        if run.failure:
            return plan, count, events
    return None, len(plans), events


def _report_failure(plan: Plan, trace_file: Path | None, history_file: Path | None) -> None:
    protocol = PROTOCOLS[plan.protocol]
    first = simulate(plan, protocol)
    click.echo(f"seed {plan.seed}: {first.failure}")
    run = shrunk(first, protocol)
    click.echo(f"reduced from {first.events} to {run.events} events: {run.failure}\n{run.plan.describe()}")
    _save(run, trace_file, history_file)


def shrunk(run: Run, protocol: Protocol, tries: int = 400) -> Run:
    """Return the simplest run found that has the same kind of failure, with its trace."""

    def attempt(best: Run, plans: list[Plan]) -> Iterator[Run | None]:
        for tried in (simulate(plan, protocol) for plan in plans):
            is_alike = _kind_of_failure(tried) == _kind_of_failure(best)
            yield tried if is_alike and _weight(tried) < _weight(best) else None

    *_, smallest = run, *shrink(run, lambda best: simpler(best.plan), attempt, tries)
    return simulate(smallest.plan, protocol, record=True)


def _kind_of_failure(run: Run) -> str:
    return (run.failure or "").partition(":")[0]


def _weight(run: Run) -> tuple[int, ...]:
    """Return a sort key that puts simpler runs first.

    It counts, in this order: faults, kinds of network and clock problems, nodes, clients, operations and events.
    """
    plan = run.plan
    trouble = sum(bool(x) for x in (plan.loss, plan.duplication, plan.tail, plan.skew))
    return (len(plan.faults), trouble, plan.nodes, plan.clients, plan.operations, run.events)


def _save(run: Run, trace_file: Path | None, history_file: Path | None) -> None:
    for path, lines in ((trace_file, run.trace), (history_file, run.history)):
        if path:
            try:
                path.write_text("".join(f"{line(event)}\n" for event in lines), encoding="utf-8")
            except OSError as error:
                raise click.ClickException(f"{path} cannot be written: {error.strerror}") from None


if __name__ == "__main__":
    main()
