"""Runs and reasons as reports show them, in the words of the module."""

from collections.abc import Sequence

from quorate.interpret.spans import span_place
from quorate.source import Span
from quorate.support.plurals import count
from quorate.tla.direct.evaluator.interface import Row, Runtime, Successor
from quorate.tla.direct.model.system import System
from quorate.tla.direct.search.liveness import Lasso
from quorate.tla.reference.reasons import Reason
from quorate.tla.reporting.clauses import reason_to_clause
from quorate.tla.reporting.shown import shown_converter
from quorate.verdict import Clause, ShownValue, Step, Trace, show
from quorate.verdict.trace import ActionBody, Variable

_MAX_NAMED = 3


class TraceFormatter:
    """Converts states and reasons for reports, which needs no evaluator."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._show_value = shown_converter(system.model.order)  # `explore` shows the same run after each step

    def show_state(self, row: Row) -> tuple[ShownValue, ...]:
        return tuple(map(self._show_value, row[: len(self._system.model.variables)]))

    def build_trace(self, run: Sequence[Row], steps: Sequence[Step], loop_from: int | None = None) -> Trace:
        variables = tuple(map(Variable, self._system.model.variables))
        return Trace(variables, tuple(map(self.show_state, run)), tuple(steps), loop_from=loop_from)

    def clause(self, reason: Reason, *, is_of_step: bool) -> Clause:
        return reason_to_clause(reason, self._system.model, is_of_step=is_of_step)


class TraceBuilder(TraceFormatter):
    """Makes the traces and clauses of results. The runtime must have a model of the system loaded."""

    def __init__(self, system: System, runtime: Runtime) -> None:
        super().__init__(system)
        self._runtime = runtime
        self._labels = [*system.actions.labels]

    def trace(self, run: Sequence[Row], loop_from: int | None = None) -> Trace:
        return self.trace_with_steps(run, self.steps_of(run), loop_from)

    def steps_of(self, run: Sequence[Row]) -> list[Successor]:
        return self._runtime.steps_along(run)

    def trace_with_steps(self, run: Sequence[Row], taken: Sequence[Successor], loop_from: int | None = None) -> Trace:
        return self.build_trace(run, [*map(self.step, taken)], loop_from)

    def step(self, taken: Successor) -> Step:
        name, span, parameters = self._labels[taken.label]
        arguments = tuple(zip(parameters, map(self._show_value, taken.arguments), strict=False))
        if span is None:
            return Step(name, "action", arguments)
        return Step(name, "action", arguments, place=span_place(span), body=self._describe_body(span, parameters))

    def _describe_body(self, span: Span, names: Sequence[str]) -> ActionBody:
        declared = set[str]()
        if definition := self._system.actions.definitions.get(span):
            declared = {parameter.name for parameter in definition.parameters}
            if (inner := definition.body.span) and inner.source is span.source:
                span = inner
        line, text = span.end_line, span.source.line(span.end_line)[: span.end_column - 1]
        while line > span.line and not text.strip():  # a list of `/\` reaches up to the next token
            line -= 1
            text = span.source.line(line)
        return ActionBody((span.line, span.column, line, len(text.rstrip())), len(declared & {*names}))

    def untaken_steps_note(self, lasso: Lasso) -> str:
        """Return a note on the actions that could leave the loop of a fair run."""
        loop = lasso.states[lasso.loop_from :]
        successors = [self._runtime.successors(row) for row in loop]
        enabled = [
            {step[:2]: step for step in steps if step.values != row}
            for row, steps in zip(loop, successors, strict=True)
        ]
        taken = {
            step[:2]
            for steps, after in zip(successors, loop[1:], strict=False)
            for step in steps
            if step.values == after
        }
        waiting = {key: step for steps in enabled for key, step in steps.items() if key not in taken}
        always = [step for key, step in waiting.items() if all(key in steps for steps in enabled)]
        if not waiting:
            return "no step changes the last state" if len(loop) == 1 else ""
        names = [f"`{_call_text(self.step(step))}`" for step in always or waiting.values()]
        more = f" and {count(len(names) - _MAX_NAMED, 'other step')}" * (len(names) > _MAX_NAMED)
        subject = f"{', '.join(names[:_MAX_NAMED])}{more} {'is' if len(names) == 1 else 'are'} enabled"
        if not always:
            return f"{subject} again and again, but not always"
        return f"{subject} in the {'last state' if len(loop) == 1 else 'loop'}, but not fair"


def _call_text(step: Step) -> str:
    arguments = ", ".join(show(value) for _, value in step.arguments)
    return f"{step.action}({arguments})" if arguments else step.action
