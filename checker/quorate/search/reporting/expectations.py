"""Comparison of the `expect` lines of an instance with the results of a search.

An expectation is met, not met, or undecided because the search did not cover enough.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import assert_never

from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language.passes.history import why_history_is_kept
from quorate.search.capabilities import Preserves
from quorate.verdict import Expectation, PropertyResult, Status, Verdict


def compare_expectations(
    decl: ir.InstanceDecl,
    results: Iterable[PropertyResult],
    states: int,
    complete: bool,
    preserves: Preserves = Preserves.EVERYTHING,
    *,
    up_to_symmetry: bool = False,
    shortest_stops: bool = True,
) -> tuple[Expectation, ...]:
    """Compare each `expect` line of the instance with the results, and return the outcomes in order.

    `complete`: the search covered all states. The length of a run that repeats is not compared. Without
    `shortest_stops`, nor is that of one that stops.
    """
    by_name = {result.name: result for result in results if not result.is_error}

    def counted(expected: ir.ExpectStates) -> Expectation:
        met = states == expected.count if complete else False if states > expected.count else None
        actual = f"{states:,} states" if complete else f"{states:,} states so far"
        if Preserves.COUNTS not in preserves:
            met, actual = None, "this engine does not count states"
        elif expected.up_to_symmetry and not up_to_symmetry:
            met, actual = None, "this search did not use symmetry reduction"
        return Expectation(expect_line_text(expected), met, actual, span_place(expected.span))

    def compared(expected: ir.ExpectViolated | ir.ExpectUnreachable) -> Expectation:
        expectation = _compare_property(expected, by_name, complete, preserves)
        result = by_name.get(expected.name)
        trace = result.trace if result is not None and result.status is Status.VIOLATED else None
        if trace is not None and trace.goes_on and not (shortest_stops and trace.loop_from == len(trace.steps)):
            return replace(expectation, met=True)
        return expectation

    return tuple(counted(line) if isinstance(line, ir.ExpectStates) else compared(line) for line in decl.expected)


def length_mismatch_notes(decl: ir.InstanceDecl, verdict: Verdict) -> Iterator[str]:
    """Yield a note for each expected length that is not compared, and differs from that of the run."""
    lengths = {p.name: len(p.trace.steps) for p in verdict.violations if p.trace is not None and p.trace.goes_on}
    met = {line.text for line in verdict.expectations if line.met}
    for line in (
        line for line in decl.expected if isinstance(line, ir.ExpectViolated) and expect_line_text(line) in met
    ):
        if line.steps not in (None, lengths.get(line.name, line.steps)):
            yield (
                f"`expect {expect_line_text(line)}` is met with {lengths[line.name]} steps: "
                "this run has no fixed length"
            )


def expect_line_text(expected: ir.Expected) -> str:
    """Return the text after `expect`."""
    match expected:
        case ir.ExpectStates():
            return f"states {expected.count}" + " up to symmetry" * expected.up_to_symmetry
        case ir.ExpectViolated(name, steps):
            return f"violated {name}" + (" by hunt" * expected.by_hunt if steps is None else f" after {steps} steps")
        case ir.ExpectUnreachable(name):
            return f"unreachable {name}"
        case _:
            assert_never(expected)


def _compare_property(
    expected: ir.ExpectViolated | ir.ExpectUnreachable,
    results: dict[str, PropertyResult],
    complete: bool,
    preserves: Preserves,
) -> Expectation:
    result = results.get(expected.name)
    if isinstance(expected, ir.ExpectUnreachable):
        met, actual = _compare_unreachable(result)
    else:
        if Preserves.SHORTEST_RUNS not in preserves and not _is_shorter(result, expected.steps or 0):
            expected = replace(expected, steps=None)  # the checklist keeps the whole line open
        met, actual = _compare_violated(result, expected.steps, complete)
    return Expectation(expect_line_text(expected), met, actual, span_place(expected.span), expected.name)


def _is_shorter(result: PropertyResult | None, steps: int) -> bool:
    """Return whether the result has a run with fewer `steps`, which refutes this as the length of a shortest one."""
    trace = None if result is None or result.kind == "liveness" else result.trace
    return trace is not None and len(trace.steps) < steps


def _compare_violated(result: PropertyResult | None, steps: int | None, complete: bool) -> tuple[bool | None, str]:
    """Return whether an `expect violated` is met, or None if that is undecided, and the actual result as text."""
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


def _compare_unreachable(result: PropertyResult | None) -> tuple[bool | None, str]:
    """Return whether an `expect unreachable` is met, or None if undecided, and the actual result as text."""
    if result is None:
        return None, "not checked"
    match result.status:
        case Status.REACHED:
            return False, f"reached after {len(result.trace.steps) if result.trace else 0} steps"
        case Status.UNREACHED:
            return True, "not reached in any state"
        case _:
            return None, "not reached so far"


def state_count_notes(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[str, ...]:
    """Return notes on the count of states.

    They name the counts that are not compared because sizes or values were set from outside the file, and ghost state
    that is counted although nothing may need it.
    """
    written = next((instance for instance in spec.instances if instance.name == decl.name), decl)
    dropped = [e for e in written.expected if isinstance(e, ir.ExpectStates) and e not in decl.expected]
    texts = [f"`expect {expect_line_text(e)}` is not compared: sizes were set from outside the file" for e in dropped]
    if obstacle := why_history_is_kept(spec, decl.formulas):
        texts.append(f"all ghost state is kept: {obstacle}")
    return tuple(texts)
