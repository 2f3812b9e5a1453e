"""The values of `--watch` and of `ALIAS` in the runs of a module. They change no verdict."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.reporting.shown import from_shown, to_shown
from quorate.tla.values.forms import LEVEL, Function, State, Value, is_same
from quorate.verdict import Trace, Verdict
from quorate.verdict.trace import Watched

_MAX_WORK = 1_000_000  # for each value


class ModuleWatcher:
    """Adds the values of watched expressions to runs. Raises a Refusal if an expression has an error."""

    def __init__(self, module: LoadedModule, texts: Sequence[str]) -> None:
        self._module = module
        self._alias = module.model.config.alias
        with allow_deep_calls(module.sources[0].name):
            self._names = {" ".join(x.split()): module.define_expression("--watch", x).text for x in texts}

    def add_to_verdict(self, verdict: Verdict) -> Verdict:
        """Return the verdict with the values in all of its runs."""
        results = (
            replace(result, trace=result.trace and self.add_to_trace(result.trace)) for result in verdict.properties
        )
        return replace(verdict, properties=(*results,))

    def add_to_trace(self, trace: Trace) -> Trace:
        """Return the trace with the watched values. Raises ValueError for a run of something else."""
        if not (self._names or self._alias):
            return trace
        names = [variable.name for variable in trace.variables]
        rows = enumerate(trace.states, 1)
        states = [{**dict(zip(names, map(from_shown, row), strict=True)), LEVEL: level} for level, row in rows]
        with allow_deep_calls(self._module.sources[0].name):
            trace = self._with_alias(trace, self._alias.text, states) if self._alias else trace
            watched = [
                self._make_watched(text, [*self._evaluate_along(name, states)]) for text, name in self._names.items()
            ]
        return replace(trace, watched=(*{column.expression: column for column in (*trace.watched, *watched)}.values(),))

    def _with_alias(self, trace: Trace, alias: str, states: Sequence[State]) -> Trace:
        """Return the trace as its `ALIAS` shows it.

        Each new field of the record is watched. The variables that it lacks are ghosts, which reports hide.
        """
        values = [*self._evaluate_along(alias, states)]
        records = [value for value in values if isinstance(value, Function)]
        if len(records) < len(values) or any(record.keys() != records[0].keys() for record in records):
            return replace(trace, watched=(*trace.watched, self._make_watched(alias, values)))
        fields = {str(key): [record[key] for record in records] for key in self._module.model.order.sorted(records[0])}
        unchanged = {
            name for name, column in fields.items() if all(map(is_same, column, (state.get(name) for state in states)))
        }
        watched = (self._make_watched(name, column) for name, column in fields.items() if name not in unchanged)
        variables = (replace(variable, ghost=variable.name not in unchanged) for variable in trace.variables)
        return replace(trace, variables=(*variables,), watched=(*trace.watched, *watched))

    def _evaluate_along(self, name: str, states: Sequence[State]) -> Iterator[Value | Refusal]:
        """Yield the value of a definition, or its error, in each state.

        As in TLC, a prime reads the next state of the run, and in the last state this one.
        """
        reference = self._module.reference
        for state, after in zip(states, (*states[1:], states[-1]), strict=True):
            try:
                with reference.work_limit(_MAX_WORK):
                    value = reference.value(name, state, after)
            except Refusal as error:
                yield error
            else:
                yield value

    def _make_watched(self, text: str, values: Sequence[Value | Refusal]) -> Watched:
        order = self._module.model.order
        undefined = ((n, value.message) for n, value in enumerate(values) if isinstance(value, Refusal))
        return Watched(
            text, (*(None if isinstance(x, Refusal) else to_shown(x, order) for x in values),), (*undefined,)
        )
