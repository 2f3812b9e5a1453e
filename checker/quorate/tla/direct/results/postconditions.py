"""Evaluates each `POSTCONDITION` after a search, and explains a log that no run matches."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from quorate.interpret.spans import span_place
from quorate.tla.direct.model.registers import refuse_updates_in_values
from quorate.tla.direct.model.system import System
from quorate.tla.effects.host import Host, LogLine
from quorate.tla.errors import BadConfiguration, Refusal, TooLarge, Undefined, Unsupported
from quorate.tla.loading import LoadedModule
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.expressions import Definition
from quorate.tla.values.forms import LEVEL, Function, State
from quorate.verdict import PropertyResult, Status, Trace, Verdict

POSTCONDITION_KIND = "postcondition"
_NOT_CHECKED = "not checked: it needs a search of all states"
_MERGED = 'not decided, because states that differ only in `TLCGet("level")` were merged; declare a `VIEW`'
_AFTER_EXIT = 'not checked: TLC may stop in another state; remove `TLCSet("exit", …)` to search all states'
_WITH_SYMMETRY = "not checked: TLC takes other steps with a `SYMMETRY`, so its registers can differ; remove it"
_AFTER_VIOLATION = "not checked: a violated property is no longer evaluated, so the registers can differ from TLC's"
_MAX_CHARACTERS = 400
_WORK_OF_EXPLANATION = 5_000_000


class DeepestRun(NamedTuple):
    """A run to a deepest state of a search, and its last two states."""

    trace: Trace
    last_states: Sequence[State]


class Postconditions:
    """Those of a configuration that are not `left_out`. Their `results` are open until `evaluate`. Raises a Refusal.

    The search of a model that `is_volatile` uses registers, random values or writes.
    """

    def __init__(self, module: LoadedModule, host: Host, left_out: Sequence[str], *, is_volatile: bool) -> None:
        self._is_volatile = is_volatile
        self._model = module.model
        self._reference = module.reference
        self._host = host
        self.results = [
            self._undecided_result(word) for word in self._model.config.postcondition if word.text not in left_out
        ]

    def _undecided_result(self, word: Word) -> PropertyResult:
        formula = self._model.formula_named(word)
        config = self._model.config
        if formula.level:
            message = f"the postcondition `{word.text}` reads a variable"
            raise BadConfiguration(message, word.span, "list it under `INVARIANT` or `PROPERTY`")
        if any(word.text == other.text for other in (*config.invariants, *config.properties)):
            raise BadConfiguration(f"`{word.text}` is in two sections", word.span, "delete one of them")
        refuse_updates_in_values([formula.expr])
        span = formula.expr.data.span if isinstance(formula.expr.data, Definition) else None
        return PropertyResult(
            word.text, POSTCONDITION_KIND, Status.UNKNOWN, span_place(span or word.span), message=_NOT_CHECKED
        )

    def evaluate(
        self,
        system: System,
        verdict: Verdict,
        find_deepest: Callable[[], DeepestRun],
        *,
        may_exit: bool,
        has_exited: bool,
        has_final_depth: bool = False,
    ) -> None:
        """Decide them after a search of all states, or one that the module has ended, if it `has_exited`.

        TLC then stops after the steps from one state, but this search after those from all states of its depth.
        So TLC may get less far, unless there is only one such state, or a stored state that `has_final_depth` exits.
        Even if these steps lead to no new state, they can change a register.
        """
        if obstacle := system.find_obstacle_to_counts():  # all stay open, since one can pass a count to the next
            self._leave_open(f"not checked: {obstacle}")
            return
        census = verdict.census
        if self._is_volatile and (self._model.config.symmetry or verdict.violations):
            self._leave_open(_AFTER_VIOLATION if verdict.violations else _WITH_SYMMETRY)
            return
        expanded_levels = census.depth if census.frontier else census.depth + 1
        is_single_run = census.states - census.frontier == expanded_levels and not self._model.config.symmetry
        if (census.frontier or (has_exited and self._is_volatile)) and not (is_single_run or has_final_depth):
            self._leave_open(_AFTER_EXIT)
            return
        statistics = Function(worker=0)  # only those that are known to have TLC's value
        if not self._model.config.symmetry:  # TLC may merge other states
            statistics["diameter"] = census.depth + 1
            if not (may_exit or self._host.asks_depth_first):
                statistics.update(distinct=census.states, queue=0)
        self._host.statistics = statistics
        results = [*map(self._evaluate, self.results)]
        self._host.statistics = None
        if any(result.status is Status.VIOLATED for result in results):
            message = self._describe_violation(run := find_deepest())
            results = [
                replace(result, trace=run.trace, message=message) if result.status is Status.VIOLATED else result
                for result in results
            ]
        self.results = results

    def reopen_after_merging(self) -> None:
        """Withdraw each "holds" if no declared view has merged the states that the registers and statistics lack."""
        if not self._model.config.view:
            self.results = [
                replace(result, status=Status.UNKNOWN, message=_MERGED) if result.status is Status.HOLDS else result
                for result in self.results
            ]

    def _leave_open(self, reason: str) -> None:
        self.results = [replace(result, message=reason) for result in self.results]

    def _evaluate(self, result: PropertyResult) -> PropertyResult:
        try:
            with self._host.deciding_by_reference():
                holds = self._reference.holds(result.name, {})
        except (Undefined, Unsupported, TooLarge) as error:
            at = f" at {error.span.place}" if error.span else ""
            message = f"cannot be evaluated{at}: {error.message}"
            return replace(result, status=Status.UNKNOWN, message=message, code=error.code)
        return replace(result, status=Status.HOLDS if holds else Status.VIOLATED, message="")

    def _describe_violation(self, run: DeepestRun) -> str:
        if (line := self._find_unmatched_line(run.last_states)) is None:
            return "it is false after the search; the run leads to a deepest state"
        text = line.text if len(line.text) <= _MAX_CHARACTERS else line.text[:_MAX_CHARACTERS] + "…"
        return f"after the longest run that matches the log, no step matches {line.file}:{line.number}: {text}"

    def _find_unmatched_line(self, states: Sequence[State]) -> LogLine | None:
        """Return the line that the steps from the last state read, if none of them is allowed.

        A module can filter or sort its log, so the length of the run does not tell. Its steps may also look back.
        """
        if not self._host.may_read_logs:
            return None
        with suppress(Refusal), self._reference.work_limit(_WORK_OF_EXPLANATION):
            self._try_steps(states[-1])  # this computes the constants, which can read all lines
            lines, can_move = self._try_steps(states[-1])
            earlier = self._try_steps(states[0])[0] if len(states) > 1 else set()
            if not can_move:
                return min(lines - earlier or lines, default=None)
        return None

    def _try_steps(self, state: State) -> tuple[set[LogLine], bool]:
        """Return the lines that the steps from a state read, and whether one of them changes it."""
        reference = self._reference
        config = self._model.config
        lines = set[LogLine]()
        level = {} if (current_level := state.get(LEVEL)) is None else {LEVEL: int(current_level) + 1}  # type: ignore[arg-type]
        self._host.lines_read = lines
        try:
            moves = [
                after
                for after in ({**values, **level} for values in reference.successors(state))
                if after != state
                and all(reference.holds(word.text, after) for word in config.constraints)
                and all(reference.holds(word.text, state, after) for word in config.action_constraints)
            ]
        finally:
            self._host.lines_read = None
        return lines, bool(moves)
