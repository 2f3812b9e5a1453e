"""Dynamic slicing of a module's counterexample: finds what each step reads, and so the steps that cause it."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from quorate.interpret.slicing.key_steps import Reads, with_key_steps
from quorate.tla.errors import Refusal
from quorate.tla.reference import Evaluator
from quorate.tla.reference.reads import Part
from quorate.tla.reporting.shown import to_shown
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import State
from quorate.verdict import PropertyResult
from quorate.verdict.trace import ReadPart

_WORK = 200_000
_WORK_PER_STEP = _WORK // 10


def add_slice(result: PropertyResult, formula: str, model: Model, run: Sequence[State]) -> PropertyResult:
    """Return a result with the key steps and reads of its trace. `formula` names the failing definition, if any."""
    assert result.trace is not None
    reader = partial(ModuleRunReader, result, formula, model, run)
    is_stuck = result.kind == "deadlock" or result.trace.goes_on
    trace = with_key_steps(result.trace, reader, is_stuck=is_stuck)
    with suppress(Exception):  # the run is confirmed, and no failure to explain it may cost the verdict
        read = reader().read_unambiguous_step
        steps = (replace(step, reads=read(n)) for n, step in enumerate(trace.steps, start=1))
        trace = replace(trace, steps=tuple(steps))
    return replace(result, trace=trace)


class ModuleRunReader:
    """The `RunReader` for a module: finds the parts of the state that the failing clause and each step read.

    In a stuck run, it takes the guards of all disabled actions. Fairness can be any formula, so the fair actions are
    not known. It has its own evaluator, so it adds neither work nor ambiguous `CHOOSE`s to those that the check has
    recorded.
    """

    def __init__(self, result: PropertyResult, formula: str, model: Model, run: Sequence[State]) -> None:
        self._result = result
        self._formula = formula
        self._order = model.order
        self._run = run
        self._reference = Evaluator(model.modules, model.config, model.order, is_exact=True)
        self._reference.max_work = _WORK

    def read_clause(self) -> Reads:
        parts = [part for clause in self._result.clauses for part in clause.reads]
        if self._formula:
            parts += self._deciding_parts(self._run[-1], self._run[-1], self._formula)
        return Reads(tuple(parts))

    def read_obstacles(self) -> Reads:
        with suppress(Refusal), self._reference.work_limit(_WORK_PER_STEP):
            reads = (read for each in self._reference.disabled_choices(self._run[-1]) for read in each.reason.reads)
            return Reads(
                self._to_read_parts(dict.fromkeys((read.variable, read.keys) for read in reads if not read.is_primed))
            )
        return Reads()

    def read_step(self, n: int) -> Reads:
        return Reads(self._deciding_parts(self._run[n - 1], self._run[n]))

    def read_unambiguous_step(self, n: int) -> tuple[ReadPart, ...]:
        """Return what step `n` reads, or nothing if several choices have its effect: the trace may name another."""
        with suppress(Refusal), self._reference.work_limit(_WORK_PER_STEP):
            successors = self._reference.named_successors(self._run[n - 1])
            if len({choice for choice, after in successors if after == self._run[n]}) == 1:
                return self.read_step(n).parts
        return ()

    def _deciding_parts(self, before: State, after: State, name: str = "") -> tuple[ReadPart, ...]:
        with suppress(Refusal), self._reference.work_limit(_WORK_PER_STEP):
            return self._to_read_parts(self._reference.deciding_parts(before, after, name))
        return ()

    def _to_read_parts(self, parts: Iterable[Part]) -> tuple[ReadPart, ...]:
        return tuple(ReadPart(name, tuple(to_shown(key, self._order) for key in keys)) for name, keys in parts)
