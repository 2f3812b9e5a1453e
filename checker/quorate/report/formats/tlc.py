"""A verdict about a module as the exit code of TLC, and as the messages with its result and its statistics."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from enum import IntEnum

from quorate.report.formats.tlc_messages import SUCCESS, Code, Level, Message
from quorate.report.formats.tlc_runs import location_text, run_messages, state_text
from quorate.source import Diagnostic
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Census, Outcome, PropertyResult, Status, Verdict
from quorate.verdict.check import FAILED_ASSERTION

_NO_VALUE_CODE = "Q1105"
_UNCHECKED_ASSUMPTION, _WEAKER_FAIRNESS = "Q1109", "Q1111"


class TlcExit(IntEnum):
    SUCCESS = 0
    COMMAND_LINE = 1
    ASSUMPTION = 10
    DEADLOCK = 11
    INVARIANT = 12
    PROPERTY = 13
    ASSERTION = 14
    EVALUATION = 75
    INTERRUPTED = 130
    MODULE = 150
    CONFIGURATION = 151
    OTHER = 255


@frozen
class TlcResult:
    """An exit code, and the messages that announce it."""

    code: TlcExit
    messages: tuple[Message, ...]


def tlc_error(code: TlcExit, text: str, kind: Code = Code.GENERAL) -> TlcResult:
    return TlcResult(code, (Message(kind, text, Level.ERROR),))


def tlc_result(verdict: Verdict, warnings: Sequence[Diagnostic] = (), *, continues: bool = False) -> TlcResult:
    """Return the first violation with its run and its code, or else a success, or else an error.

    If the search `continues` after a violation, the messages have the others too.
    `warnings` are warnings that TLC's result may differ. With one of them, there is no success, and a violation counts
    only if it is real in any case.
    """
    if real := [each for each in verdict.failures if all(_is_real_despite(each, warning) for warning in warnings)]:
        real.sort(key=lambda each: each.status is Status.UNREACHED)  # TLC tests `_POSSIBLE` last
        failures = [_describe_failure(each) for each in (real if continues else real[:1])]
        return TlcResult(failures[0].code, tuple(message for failure in failures for message in failure.messages))
    if verdict.cut == "interrupted":  # scripts accept a `timeout` unless there is an error
        return TlcResult(TlcExit.INTERRUPTED, ())
    if warnings:
        return tlc_error(TlcExit.OTHER, f"The result is unknown: see the warning {warnings[0].code}.")
    for result in verdict.properties:
        if result.kind == "postcondition" and result.code == _NO_VALUE_CODE:
            return tlc_error(
                TlcExit.ASSUMPTION, f"Evaluating postcondition {result.name}{_place_suffix(result)} failed."
            )
    if _is_complete_search(verdict) or (_has_ended(verdict, Assurance.SAMPLED) and not is_simulation(verdict)):
        return TlcResult(TlcExit.SUCCESS, (Message(Code.SUCCESS, SUCCESS),))
    if not _has_ended(verdict, Assurance.SAMPLED):
        return tlc_error(TlcExit.OTHER, "The result is unknown.")
    if skipped := [each.name for each in verdict.properties if _needs_all_states(each)]:
        return tlc_error(TlcExit.OTHER, f"The result is unknown: `-simulate` does not check {', '.join(skipped)}.")
    return TlcResult(TlcExit.SUCCESS, ())


def _needs_all_states(result: PropertyResult) -> bool:
    return result.kind in ("postcondition", "reachable") and result.status is not Status.REACHED


def _is_real_despite(failure: PropertyResult, warning: Diagnostic) -> bool:
    """Whether the run is also a violation for TLC, whatever the warning says."""
    return warning.code == _UNCHECKED_ASSUMPTION or (warning.code == _WEAKER_FAIRNESS and failure.kind != "liveness")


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
        and all(each.status in (Status.HOLDS, Status.REACHED) for each in verdict.properties)
        and (verdict.assumes_view or not verdict.unchecked)
    )


def _describe_failure(result: PropertyResult) -> TlcResult:
    name, trace = result.name, result.trace
    if result.kind in ("invariant", "initial") and trace and not trace.steps:
        text = f"{name} is violated by the initial state:\n{state_text(trace, 0)}"
        if result.kind == "initial":
            return tlc_error(TlcExit.PROPERTY, f"Property {text}", Code.INITIAL_PROPERTY)
        return tlc_error(TlcExit.INVARIANT, f"Invariant {text}", Code.INITIAL_INVARIANT)
    error = _name_failure(result)
    return TlcResult(error.code, (*error.messages, *(run_messages(trace) if trace else ())))


def _name_failure(result: PropertyResult) -> TlcResult:
    match result.kind:
        case "deadlock":
            return tlc_error(TlcExit.DEADLOCK, "Deadlock reached.", Code.DEADLOCK)
        case "reachable":
            text = f"The _POSSIBLE predicate {result.name}{_place_suffix(result)} was never witnessed."
            return tlc_error(TlcExit.ASSUMPTION, text, Code.UNWITNESSED)
        case "invariant" | "initial":
            return tlc_error(TlcExit.INVARIANT, f"Invariant {result.name} is violated.", Code.INVARIANT)
        case "postcondition":
            return tlc_error(TlcExit.ASSUMPTION, f"Postcondition {result.name}{_place_suffix(result)} is false.")
        case "step":
            return tlc_error(TlcExit.PROPERTY, f"Action property {result.name} is violated.", Code.ACTION_PROPERTY)
        case "liveness":  # TLC has changed this line, and scripts search for either form
            former, present = "Temporal properties were violated.", f"Temporal property {result.name} was violated."
            plain = f"Error: {former}\nError: {present}\n"
            message = Message(Code.TEMPORAL_PROPERTY, f"{former}\n{present}\n", Level.ERROR, plain)
            return TlcResult(TlcExit.PROPERTY, (message,))
        case _:
            error = FALSE_ASSERTION if result.code == FAILED_ASSERTION else NO_VALUE
            (message,) = error.messages
            return tlc_error(error.code, f"{message.text}\n{explain_result(result)}", message.code)


def explain_result(result: PropertyResult) -> str:
    """Return the message of a result with its name, and for an error with its code and its place."""
    if result.is_error:
        return f"error[{result.code}]{_place_suffix(result)}: {result.message}"
    return f"{result.name}: {result.message}"


FALSE_ASSERTION = tlc_error(TlcExit.ASSERTION, "The first argument of Assert evaluated to FALSE.", Code.FALSE_ASSERTION)
BAD_MODULE = tlc_error(TlcExit.MODULE, "Parsing or semantic analysis failed.", Code.BAD_MODULE)
NO_VALUE = tlc_error(TlcExit.EVALUATION, "An expression cannot be evaluated.")


def opening_messages(version: str, seed: int | None) -> Iterator[Message]:
    """Return the first messages. Only a simulation has a `seed`."""
    yield Message(Code.VERSION, f"Quorate {version}, with the options and the output format of TLC")
    if seed is None:
        yield Message(Code.SEARCH_MODE, "Running breadth-first search Model-Checking with Quorate.")
    else:
        yield Message(Code.SIMULATION_MODE, f"Running Random Simulation with seed {seed} with Quorate.")


def starting_messages(now: datetime) -> Iterator[Message]:
    yield Message(Code.STARTING, f"Starting... ({_time_text(now)})")
    yield Message(Code.COMPUTING_INITIAL, "Computing initial states...")


def initial_states_message(census: Census, now: datetime) -> Message:
    number = _initial_states(census)
    states = f"{number} distinct state{'s' * (number != 1)}"
    return Message(Code.INITIAL_STATES, f"Finished computing initial states: {states} generated at {_time_text(now)}.")


def progress_message(census: Census, now: datetime, *, is_simulation: bool) -> Message:
    generated, start = _generated_states(census), f"Progress({_depth(census)}) at {_time_text(now)}"
    if is_simulation:
        text = f"{start}: {generated} states generated, -1 distinct states found, -1 states left on queue."
        return Message(Code.SIMULATION_PROGRESS, text, plain=f"Progress: {generated} states checked.")
    found = f"{census.states:,} distinct states found, {census.frontier:,} states left on queue"
    return Message(Code.PROGRESS, f"{start}: {generated:,} states generated, {found}.")


def coverage_messages(census: Census, now: datetime) -> Iterator[Message]:
    """Each action has the place of its name, the new states that it has found, and all of its steps."""
    yield Message(Code.COVERAGE_START, f"The coverage statistics at {_time_text(now)}")
    for action in census.actions:
        heading = action.name
        if place := action.place:
            extent = (place.line, place.column, place.line, place.column + len(action.name) - 1)
            heading += f" {location_text(place.file, extent)}"
        yield Message(Code.ACTION_COVERAGE, f"<{heading}>: {action.discovered}:{action.taken}")
    yield Message(Code.COVERAGE_END, "End of statistics.")


def statistics_messages(verdict: Verdict, now: datetime) -> Iterator[Message]:
    census = verdict.census
    if is_simulation(verdict):
        text = f"The number of states generated: {_generated_states(census)}\nSimulation using seed {verdict.seed}"
        yield Message(Code.SIMULATION_STATISTICS, text)
        yield progress_message(census, now, is_simulation=True)
        return
    found = f"{census.states} distinct states found, {census.frontier} states left on queue"
    yield Message(Code.STATISTICS, f"{_generated_states(census)} states generated, {found}.")
    if not verdict.cut:
        yield Message(Code.DEPTH, f"The depth of the complete state graph search is {_depth(census)}.")


def _depth(census: Census) -> int:
    """TLC counts a depth in states, and not in steps."""
    return census.depth + 1 if census.states else 0


def _initial_states(census: Census) -> int:
    return census.states - sum(action.discovered for action in census.actions)


def _generated_states(census: Census) -> int:
    initial = _initial_states(census) if census.actions else 0
    return max(census.states, initial + census.transitions)


def finish_message(seconds: float, now: datetime) -> Message:
    minutes, rest = divmod(int(seconds), 60)
    duration = f"{minutes:02}min {rest:02}s" if minutes else f"{rest:02}s"
    text, plain = (f"Finished in {each} at ({_time_text(now)})" for each in (f"{int(1000 * seconds)}ms", duration))
    return Message(Code.FINISHED, text, plain=plain)


def _time_text(now: datetime) -> str:
    return f"{now:%Y-%m-%d %H:%M:%S}"
