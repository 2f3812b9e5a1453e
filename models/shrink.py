"""Reduction of a failing run to a small one that fails in the same way.

This is delta debugging (Zeller and Hildebrandt, TSE 2002) of the plan. It removes faults, then other complications, as
long as the run still fails, until nothing more can be removed.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from models.plan import Plan
from models.protocols import Protocol
from models.simulator import Run, simulate

Judge = Callable[[Run], str | None]


def kind_of_failure(run: Run) -> str | None:
    """Return the kind of failure that the simulator found, without details."""
    return run.failure.partition(":")[0] if run.failure else None


def shrunk(run: Run, protocol: Protocol, judge: Judge = kind_of_failure, tries: int = 400) -> Run:
    """Return the simplest run found for which `judge` returns the same name as for `run`, with its trace. This makes at
    most `tries` runs.

    `judge` may check the trace or the history; it receives runs with both.
    """
    wanted = judge(run)
    best = run
    again = True
    while again:
        again = False
        for plan in simpler(best.plan):
            if tries == 0:
                break
            tries -= 1
            tried = simulate(plan, protocol, record=True)
            if judge(tried) == wanted and _weight(tried) < _weight(best):
                best, again = tried, True
                break
    return best if best.trace else simulate(best.plan, protocol, record=True)


def _weight(run: Run) -> tuple[int, ...]:
    """Return a sort key that puts simpler runs first.

    It counts, in this order: faults, kinds of network and clock problems, nodes, clients, operations and events.
    """
    plan = run.plan
    trouble = sum(bool(x) for x in (plan.loss, plan.duplication, plan.tail, plan.skew))
    return (len(plan.faults), trouble, plan.nodes, plan.clients, plan.operations, run.events)


def simpler(plan: Plan) -> Iterator[Plan]:
    """Return plans with something removed, the largest reductions first."""
    faults = plan.faults
    size = len(faults)
    while size:
        for start in range(0, len(faults), size):
            yield replace(plan, faults=faults[:start] + faults[start + size :])
        size //= 2
    for name in ("loss", "duplication", "tail", "skew"):
        if getattr(plan, name):
            yield _with(plan, name, 0.0)
    for nodes in range(1, plan.nodes):
        if not _names_another(plan, nodes):
            yield replace(plan, nodes=nodes)
    for name in ("clients", "operations", "keys"):
        for smaller in sorted({1, getattr(plan, name) // 2, getattr(plan, name) - 1}):
            if 0 < smaller < getattr(plan, name):
                yield _with(plan, name, smaller)
    for calm in (plan.calm / 2, plan.calm * 0.9):
        if all(fault.at < calm for fault in faults):
            yield replace(plan, calm=calm)
    if plan.delay != (1.0, 2.0):
        yield replace(plan, delay=(1.0, 2.0))


def _with(plan: Plan, name: str, value: Any) -> Plan:
    return replace(plan, **{name: value})


def _names_another(plan: Plan, nodes: int) -> bool:
    """Whether a fault names a node that the smaller plan does not have."""
    there = {*replace(plan, nodes=nodes).names}
    named = {name for fault in plan.faults for name in fault.nodes}
    return bool(named - there)
