"""Conformance of many runs in memory to one spec, and the steps and branches that they cover."""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.conform.conformance import ConformanceOptions, check_logs
from quorate.conform.read.events import Json, TraceLine
from quorate.conform.read.log_files import LogFile
from quorate.conform.replay import TraceSpec
from quorate.conform.resolve.actions import is_free_step
from quorate.conform.resolve.map_file import NameMap
from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.search.reporting.coverage import branch_coverage
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Conformance, Conforms
from quorate.verdict.coverage import BranchCoverage


@frozen
class RunCoverage:
    """The actions that runs have taken, by name, and their branches, by the numbers of a `RunChecker` of this spec."""

    steps: frozenset[str] = frozenset()
    branches: frozenset[int] = frozenset()

    def __or__(self, other: RunCoverage) -> RunCoverage:
        return RunCoverage(self.steps | other.steps, self.branches | other.branches)


@frozen
class CheckedRun:
    """The answer for a run. If it conforms, `coverage` is that of one behaviour that fits it.

    `untested` has the reason for each invariant that was not tested in full.
    """

    answer: Conformance
    coverage: RunCoverage
    untested: Mapping[str, str]


class RunChecker:
    """Checks runs against one spec, which it prepares once. Raises SpecError (Q1004) for a map of text logs."""

    def __init__(
        self,
        spec: ir.Spec,
        renaming: NameMap | None = None,
        options: ConformanceOptions | None = None,
        branches: bool = True,
    ) -> None:
        if renaming is not None and renaming.text is not None:
            message = "a map file with `lines` is for text logs, and these runs have events"
            raise SpecError([Diagnostic("Q1004", message, hint="remove `lines`")])
        greatest = max((part.uid for part in walk_parts(spec) if isinstance(part, ir.Binder)), default=0)
        while ir.new_uid() < greatest:  # the spec can be from another process, and new names must not capture its own
            pass
        self._renaming, self._options = renaming, options or ConformanceOptions()
        self._prepared = TraceSpec(spec, self._options.invariants, branches)

    def check(self, lines: Sequence[Mapping[str, Json]], name: str = "run") -> CheckedRun:
        """Check the objects of a trace, of which the first can be a header. Raises SpecError if one is invalid."""
        encoded = [_encode_line(line, name, number) for number, line in enumerate(lines, 1)]
        for renaming in self._readings(lines):
            log = LogFile(name, content=iter(encoded))
            answer, replayed = check_logs(self._prepared, [log], renaming, self._options)
            if answer.answer is Conforms.YES:
                break
        coverage = RunCoverage(frozenset(action for action, _ in answer.actions), replayed.branches)
        return CheckedRun(answer, coverage if answer.answer is Conforms.YES else RunCoverage(), replayed.untested)

    def _readings(self, lines: Sequence[Mapping[str, Json]]) -> Iterator[NameMap]:
        """Yield the map, and before it one in which no action that a line names is also a silent step of an input.

        The first map can only accept a run. Without it, each input tries a silent `broadcast(v)` with each value.
        """
        renaming, names = self._renaming or NameMap(), [line.get("action") for line in lines]
        actions = filter(is_free_step, self._prepared.searched.actions)
        named = {each.qualified for each in actions if each.name in names or each.qualified in names}
        has_silent = bool(lines and lines[0].get("inputs")) and not renaming.hidden and renaming.most_hidden != 0
        if has_silent and not named <= renaming.requested:
            yield replace(renaming, requested=renaming.requested | named)
        yield renaming

    def missed_steps(self, coverage: RunCoverage) -> tuple[str, ...]:
        """The actions that no run has taken. A loss is none of them, because no trace shows it."""
        actions = self._prepared.searched.actions
        return tuple(each.qualified for each in actions if each.kind != "lose" and each.qualified not in coverage.steps)

    def branch_coverage(self, coverage: RunCoverage) -> tuple[BranchCoverage, ...]:
        """Return each branch of the spec with whether a run has taken it. Runs do not execute ghost code."""
        return branch_coverage(self._prepared.written, self._prepared.flagged, coverage.branches, ghosts=False)


def _encode_line(line: Mapping[str, Json], name: str, number: int) -> bytes:
    try:
        return json.dumps(line).encode() + b"\n"
    except (TypeError, ValueError) as error:
        hint = "use only dictionaries, lists, strings, integers, Booleans and `None`"
        raise TraceLine(name, number, repr(line)).error("Q1001", f"this event is not JSON: {error}", hint) from None
