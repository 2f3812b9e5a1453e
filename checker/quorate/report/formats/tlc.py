"""A verdict about a module as the exit code of TLC, and as the lines of its output that scripts search for."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from enum import IntEnum

from quorate.source import Diagnostic
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Census, Outcome, PropertyResult, Status, Verdict
from quorate.verdict.check import FAILED_ASSERTION

_SUCCESS = "Model checking completed. No error has been found."
_NO_VALUE_CODE = "Q1105"
_UNCHECKED_ASSUMPTION, _WEAKER_FAIRNESS = "Q1109", "Q1111"
_RUN_FOLLOWS = "Error: The behavior up to this point is:"


class TlcExit(IntEnum):
    SUCCESS = 0
    COMMAND_LINE = 1
    ASSUMPTION = 10
    DEADLOCK = 11
    INVARIANT = 12
    PROPERTY = 13
    ASSERTION = 14
    EVALUATION = 75
    MODULE = 150
    CONFIGURATION = 151
    OTHER = 255


@frozen
class TlcResult:
    """An exit code, and the lines that announce it."""

    code: TlcExit
    lines: tuple[str, ...]


def tlc_error(code: TlcExit, *sentences: str) -> TlcResult:
    return TlcResult(code, tuple(f"Error: {sentence}" for sentence in sentences))


def tlc_result(verdict: Verdict, warnings: Sequence[Diagnostic] = (), predicates: Collection[str] = ()) -> TlcResult:
    """Return the lines for each violation with the code of the first, or else a success, or else an error.

    `warnings` are warnings that TLC's result may differ. With one of them, there is no success, and a violation counts
    only if it is real in any case. `predicates` names the results that are about only the initial states.
    """
    if real := [each for each in verdict.failures if all(_is_real_despite(each, doubt) for doubt in warnings)]:
        failures = [_describe_failure(each, predicates) for each in real]
        has_steps = any(each.trace and each.trace.steps for each in real)
        lines = [line for failure in failures for line in failure.lines]
        return TlcResult(failures[0].code, (*lines, _RUN_FOLLOWS) if has_steps else (*lines,))
    if warnings:
        return tlc_error(TlcExit.OTHER, f"The result is unknown: see the warning {warnings[0].code}.")
    for result in verdict.properties:
        if result.kind == "postcondition" and result.code == _NO_VALUE_CODE:
            return tlc_error(
                TlcExit.ASSUMPTION, f"Evaluating postcondition {result.name}{_place_suffix(result)} failed."
            )
    if _is_complete_search(verdict) or (_has_ended(verdict, Assurance.SAMPLED) and not is_simulation(verdict)):
        return TlcResult(TlcExit.SUCCESS, (_SUCCESS,))
    if not _has_ended(verdict, Assurance.SAMPLED):
        return tlc_error(TlcExit.OTHER, "The result is unknown.")
    if skipped := [each.name for each in verdict.properties if each.kind in ("liveness", "postcondition")]:
        return tlc_error(TlcExit.OTHER, f"The result is unknown: `-simulate` does not check {', '.join(skipped)}.")
    return TlcResult(TlcExit.SUCCESS, ())


def _is_real_despite(failure: PropertyResult, doubt: Diagnostic) -> bool:
    """Whether the run is also a violation for TLC, whichever way the doubt is resolved."""
    return doubt.code == _UNCHECKED_ASSUMPTION or (doubt.code == _WEAKER_FAIRNESS and failure.kind != "liveness")


def is_simulation(verdict: Verdict) -> bool:
    """Whether it is about random walks. Any other sample is a whole search with the random values of a module."""
    return verdict.seed is not None


def _place_suffix(result: PropertyResult) -> str:
    return f" at {result.place.file}:{result.place.line}" if result.place else ""


def _has_ended(verdict: Verdict, assurance: Assurance) -> bool:
    # The outcome `NOTHING` does not say whether the search has ended.
    return verdict.outcome in (Outcome.PASSED, Outcome.NOTHING) and verdict.assurance is assurance and not verdict.cut


def _is_complete_search(verdict: Verdict) -> bool:
    """Whether everything holds in all states. Like TLC, this trusts a `VIEW`, and a module that ends its search."""
    has_exited = bool(verdict.depth_limit) and _has_ended(verdict, Assurance.BOUNDED)
    return (
        (has_exited or _has_ended(verdict, Assurance.EXHAUSTIVE))
        and all(each.status is Status.HOLDS for each in verdict.properties)
        and (verdict.assumes_view or not verdict.unchecked)
    )


def _describe_failure(result: PropertyResult, predicates: Collection[str]) -> TlcResult:
    match result.kind:
        case "deadlock":
            return tlc_error(TlcExit.DEADLOCK, "Deadlock reached.")
        case "invariant" if result.name in predicates:
            return tlc_error(TlcExit.PROPERTY, f"Property {result.name} is violated by the initial state:")
        case "invariant" if result.trace and not result.trace.steps:
            return tlc_error(TlcExit.INVARIANT, f"Invariant {result.name} is violated by the initial state:")
        case "invariant":
            return tlc_error(TlcExit.INVARIANT, f"Invariant {result.name} is violated.")
        case "postcondition":
            return tlc_error(TlcExit.ASSUMPTION, f"Postcondition {result.name}{_place_suffix(result)} is false.")
        case "step":
            return tlc_error(TlcExit.PROPERTY, f"Action property {result.name} is violated.")
        case "liveness":  # TLC has changed this line, and scripts search for either form
            former, present = "Temporal properties were violated.", f"Temporal property {result.name} was violated."
            return tlc_error(TlcExit.PROPERTY, former, present)
        case _ if result.code == FAILED_ASSERTION:
            return FALSE_ASSERTION
        case _:
            return NO_VALUE


FALSE_ASSERTION = tlc_error(TlcExit.ASSERTION, "The first argument of Assert evaluated to FALSE.")
BAD_MODULE = tlc_error(TlcExit.MODULE, "Parsing or semantic analysis failed.")
NO_VALUE = tlc_error(TlcExit.EVALUATION, "An expression cannot be evaluated.")


def statistics_lines(verdict: Verdict) -> Iterator[str]:
    """TLC counts a depth in states, and not in steps."""
    census = verdict.census
    if is_simulation(verdict):
        yield f"The number of states generated: {_generated_states(census)}"
        yield f"Simulation using seed {verdict.seed}"
        return
    found = f"{census.states} distinct states found, {census.frontier} states left on queue"
    yield f"{_generated_states(census)} states generated, {found}."
    if not verdict.cut:
        yield f"The depth of the complete state graph search is {census.depth + 1 if census.states else 0}."


def _generated_states(census: Census) -> int:
    initial = census.states - sum(action.discovered for action in census.actions)
    return max(census.states, initial + census.transitions)


def finish_line(seconds: float, now: datetime) -> str:
    minutes, rest = divmod(int(seconds), 60)
    duration = f"{minutes:02}min {rest:02}s" if minutes else f"{rest:02}s"
    return f"Finished in {duration} at ({now:%Y-%m-%d %H:%M:%S})"
