"""Violations that one run shows, so that a report has this run only once."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import zip_longest

from quorate.support.frozen import frozen
from quorate.verdict import Clause, PropertyResult, Status, Trace
from quorate.verdict.trace import MOST_KEY_STEPS


@frozen
class SharedRun:
    """A run and its results, in the order in which they occur. The trace of each result is a prefix of the run."""

    trace: Trace | None
    results: tuple[PropertyResult, ...]

    @property
    def last_clauses(self) -> tuple[Clause, ...]:
        """The clauses of the results that are about the end of the run."""
        return tuple(
            c for each in self.results if trace_length(each) == trace_length(self.results[-1]) for c in each.clauses
        )

    def label(self, result: PropertyResult) -> str:
        """The name of a result, with its step unless all results are about the end of the run."""
        if trace_length(self.results[0]) == trace_length(self.results[-1]):
            return result.name
        return f"{result.name}, {'in' if result.kind == 'step' else 'after'} step {trace_length(result)}"


def trace_length(result: PropertyResult) -> int:
    """The number of steps in the run of a result."""
    return 0 if result.trace is None else len(result.trace.steps)


def shared_runs(results: Sequence[PropertyResult]) -> list[SharedRun]:
    """The results by run, in the order of the first result of each. Only violations share a run."""
    groups: list[list[int]] = []
    for i in sorted(range(len(results)), key=lambda i: -trace_length(results[i])):
        if group := next((each for each in groups if _extends_run_of(results[each[0]], results[i])), None):
            group.append(i)
        else:
            groups.append([i])
    return [_merge_into_run([results[i] for i in group]) for group in sorted(groups, key=min)]


def _merge_into_run(results: list[PropertyResult]) -> SharedRun:
    """The run of the first result, with the quorums that the formulas of the others use, and their key steps."""
    constants = {name: value for each in results if each.trace for name, value in each.trace.constants}
    trace = results[0].trace
    in_turns = zip_longest(*(each.trace.key_steps for each in results if each.trace))
    key_steps = tuple(dict.fromkeys(n for turn in in_turns for n in turn if n))[:MOST_KEY_STEPS]
    whole = None if trace is None else replace(trace, constants=tuple(constants.items()), key_steps=key_steps)
    return SharedRun(whole, tuple(sorted(results, key=trace_length)))


def _extends_run_of(longer: PropertyResult, shorter: PropertyResult) -> bool:
    whole, part, steps = longer.trace, shorter.trace, trace_length(shorter)
    if whole is None or part is None or {longer.status, shorter.status} != {Status.VIOLATED}:
        return False
    if steps < len(whole.steps) and (whole.goes_on or not steps):
        return False
    constants = dict(whole.constants)
    return (
        (part.variables, part.loop_from, part.repeats) == (whole.variables, whole.loop_from, whole.repeats)
        and (part.steps, part.states) == (whole.steps[:steps], whole.states[: steps + 1])
        and all(constants.get(name, value) == value for name, value in part.constants)
    )
