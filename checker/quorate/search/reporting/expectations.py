"""Comparison of the `expect` lines of an instance with the results of a search.

An expectation is met, not met, or undecided because the search did not cover enough.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import assert_never

from quorate.interpret.replay import span_place
from quorate.language import ir
from quorate.language.passes.history import why_history_is_kept
from quorate.search.capabilities import Preserves
from quorate.verdict import Expectation, PropertyResult, Status, Verdict


def expectations(
    decl: ir.InstanceDecl,
    results: Iterable[PropertyResult],
    states: int,
    complete: bool,
    preserves: Preserves = Preserves.EVERYTHING,
    *,
    up_to_symmetry: bool = False,
    shortest_stops: bool = True,
) -> tuple[Expectation, ...]:
    """All expectations of the instance, in order. `complete`: the search covered all states.

    The length of a run that repeats is not compared. Without `shortest_stops`, nor is that of one that stops.
    """
    by_name = {result.name: result for result in results if not result.is_error}

    def counted(expected: ir.ExpectStates) -> Expectation:
        met = states == expected.count if complete else False if states > expected.count else None
        found = f"{states:,} states" if complete else f"{states:,} states so far"
        if Preserves.COUNTS not in preserves:
            met, found = None, "this engine does not count states"
        elif expected.up_to_symmetry and not up_to_symmetry:
            met, found = None, "this search did not use symmetry reduction"
        return Expectation(as_written(expected), met, found, span_place(expected.span))

    def compared(expected: ir.ExpectViolated | ir.ExpectUnreachable) -> Expectation:
        found = _of_property(expected, by_name, complete, preserves)
        result = by_name.get(expected.name)
        trace = result.trace if result is not None and result.status is Status.VIOLATED else None
        if trace is not None and trace.goes_on and not (shortest_stops and trace.loop_from == len(trace.steps)):
            return replace(found, met=True)
        return found

    return tuple(counted(each) if isinstance(each, ir.ExpectStates) else compared(each) for each in decl.expected)


def other_lengths(decl: ir.InstanceDecl, verdict: Verdict) -> Iterator[str]:
    """A note for each expected length that is not compared, and differs from that of the run."""
    lengths = {p.name: len(p.trace.steps) for p in verdict.violations if p.trace is not None and p.trace.goes_on}
    met = {each.text for each in verdict.expectations if each.met}
    for each in (each for each in decl.expected if isinstance(each, ir.ExpectViolated) and as_written(each) in met):
        if each.steps not in (None, lengths.get(each.name, each.steps)):
            yield f"`expect {as_written(each)}` is met with {lengths[each.name]} steps: this run has no fixed length"


def as_written(expected: ir.Expected) -> str:
    """The text after `expect`."""
    match expected:
        case ir.ExpectStates():
            return f"states {expected.count}" + " up to symmetry" * expected.up_to_symmetry
        case ir.ExpectViolated(name, steps):
            return f"violated {name}" + (" by hunt" * expected.by_hunt if steps is None else f" after {steps} steps")
        case ir.ExpectUnreachable(name):
            return f"unreachable {name}"
        case _:
            assert_never(expected)


def _of_property(
    expected: ir.ExpectViolated | ir.ExpectUnreachable,
    results: dict[str, PropertyResult],
    complete: bool,
    preserves: Preserves,
) -> Expectation:
    result = results.get(expected.name)
    if isinstance(expected, ir.ExpectUnreachable):
        met, found = _unreachable(result)
    else:
        if Preserves.SHORTEST_RUNS not in preserves and not _is_shorter(result, expected.steps or 0):
            expected = replace(expected, steps=None)  # the checklist keeps the whole line open
        met, found = _violated(result, expected.steps, complete)
    return Expectation(as_written(expected), met, found, span_place(expected.span), expected.name)


def _is_shorter(result: PropertyResult | None, steps: int) -> bool:
    """Whether there is a run that refutes this length of a shortest one."""
    trace = None if result is None or result.kind == "liveness" else result.trace
    return trace is not None and len(trace.steps) < steps


def _violated(result: PropertyResult | None, steps: int | None, complete: bool) -> tuple[bool | None, str]:
    if result is None:
        return None, "not checked"
    match result.status:
        case Status.VIOLATED:
            taken = len(result.trace.steps) if result.trace else 0
            return steps is None or steps == taken, f"violated after {taken} steps"
        case Status.HOLDS if complete:
            return False, "not violated"
        case _:
            return None, "not violated so far"


def _unreachable(result: PropertyResult | None) -> tuple[bool | None, str]:
    if result is None:
        return None, "not checked"
    match result.status:
        case Status.REACHED:
            return False, f"reached after {len(result.trace.steps) if result.trace else 0} steps"
        case Status.UNREACHED:
            return True, "not reached in any state"
        case _:
            return None, "not reached so far"


def notes(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[str, ...]:
    """Notes about state counts that are not compared because sizes or values were set from outside the file, and
    about ghost state that is counted although nothing may need it."""
    written = next((each for each in spec.instances if each.name == decl.name), decl)
    dropped = [e for e in written.expected if isinstance(e, ir.ExpectStates) and e not in decl.expected]
    found = [f"`expect {as_written(e)}` is not compared: sizes were set from outside the file" for e in dropped]
    if obstacle := why_history_is_kept(spec, decl.formulas):
        found.append(f"all ghost state is kept: {obstacle}")
    return tuple(found)
