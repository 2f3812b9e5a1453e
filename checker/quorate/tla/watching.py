"""The values of `--watch` and of `ALIAS` in the runs of a module. They change no verdict."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule, deep_calls
from quorate.tla.shown import shown, value_of
from quorate.tla.values import LEVEL, Function, State, Value, is_same
from quorate.verdict import Trace, Verdict
from quorate.verdict.trace import Watched

_WORK = 1_000_000  # for each value


class ModuleWatcher:
    """Raises a Refusal if an expression has an error."""

    def __init__(self, module: LoadedModule, texts: Sequence[str]) -> None:
        self._module, self._alias = module, module.model.config.alias
        with deep_calls(module.sources[0].name):
            self._names = {" ".join(x.split()): module.define("--watch", x).text for x in texts}

    def verdict(self, verdict: Verdict) -> Verdict:
        """The verdict with the values in all of its runs."""
        results = (replace(each, trace=each.trace and self.trace(each.trace)) for each in verdict.properties)
        return replace(verdict, properties=(*results,))

    def trace(self, trace: Trace) -> Trace:
        """Raises ValueError for a run of something else."""
        if not (self._names or self._alias):
            return trace
        names = [each.name for each in trace.variables]
        rows = enumerate(trace.states, 1)
        states = [{**dict(zip(names, map(value_of, row), strict=True)), LEVEL: level} for level, row in rows]
        with deep_calls(self._module.sources[0].name):
            trace = self._with_alias(trace, self._alias.text, states) if self._alias else trace
            watched = [self._watched(text, [*self._values(name, states)]) for text, name in self._names.items()]
        return replace(trace, watched=(*{each.expression: each for each in (*trace.watched, *watched)}.values(),))

    def _with_alias(self, trace: Trace, alias: str, states: Sequence[State]) -> Trace:
        """Each new field of the record is watched. The variables that it lacks are ghosts, which reports hide."""
        values = [*self._values(alias, states)]
        records = [each for each in values if isinstance(each, Function)]
        if len(records) < len(values) or any(each.keys() != records[0].keys() for each in records):
            return replace(trace, watched=(*trace.watched, self._watched(alias, values)))
        fields = {str(key): [each[key] for each in records] for key in self._module.model.order.sorted(records[0])}
        kept = {name for name, own in fields.items() if all(map(is_same, own, (each.get(name) for each in states)))}
        watched = (self._watched(name, own) for name, own in fields.items() if name not in kept)
        variables = (replace(each, ghost=each.name not in kept) for each in trace.variables)
        return replace(trace, variables=(*variables,), watched=(*trace.watched, *watched))

    def _values(self, name: str, states: Sequence[State]) -> Iterator[Value | Refusal]:
        """As in TLC, a prime reads the next state of the run, and in the last state this one."""
        reference = self._module.reference
        for state, after in zip(states, (*states[1:], states[-1]), strict=True):
            try:
                with reference.limited(_WORK):
                    value = reference.value(name, state, after)
            except Refusal as error:
                yield error
            else:
                yield value

    def _watched(self, text: str, values: Sequence[Value | Refusal]) -> Watched:
        order = self._module.model.order
        undefined = ((n, each.message) for n, each in enumerate(values) if isinstance(each, Refusal))
        return Watched(text, (*(None if isinstance(x, Refusal) else shown(x, order) for x in values),), (*undefined,))
