"""Watched expressions (`--watch`): their values in each state of the runs of a verdict.

They are evaluated after the search or the proof, so they cannot change a verdict or a count.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache

from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError, guard_recursion
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.restored_runs import Columns, instance_from_origin, partial_state, restore_states, trace_columns
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.load import make_expression_reader, reload_with_invariants, with_total_maps
from quorate.language.passes.pipelines import prepare_for_watch_expression
from quorate.language.traverse import subterms
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import ObligationResult, PropertyResult, ShownValue, Trace, Verdict
from quorate.verdict.trace import Origin, Watched

_ANY_SIZE = 10**9  # the runs of one spec can have different elements


class Watcher:
    """Expressions about a spec. Its `spec` also records the sent messages that only they mention.

    Raises SpecError if an expression has an error.
    """

    def __init__(self, spec: ir.Spec, texts: Sequence[str]) -> None:
        self._sources = [Source("--watch", text.strip()) for text in texts]
        self.spec = _add_sent_records(spec, self._sources) if texts else spec
        self._forms = (self.spec, with_total_maps(self.spec)) if texts else ()  # the runs of proofs have total maps
        self._readers: dict[object, Callable[[Source], ir.Expr]] = {}

    def annotate_verdict(self, verdict: Verdict) -> Verdict:
        """The verdict with the values in all of its runs."""
        if not self._sources:
            return verdict

        def of_obligation(o: ObligationResult) -> ObligationResult:
            if (failure := o.failure) is None:
                return o
            run = failure.run and self.annotate_trace(failure.run)
            return replace(o, failure=replace(failure, trace=self.annotate_trace(failure.trace), run=run))

        def of_property(p: PropertyResult) -> PropertyResult:
            return replace(
                p, trace=p.trace and self.annotate_trace(p.trace), open_run=p.open_run and of_property(p.open_run)
            )

        properties = tuple(map(of_property, verdict.properties))
        if (look := verdict.look) is not None and look.run is not None:
            run = replace(look.run, violation=of_property(look.run.violation))
            verdict = replace(verdict, look=replace(look, run=run))
        return replace(verdict, properties=properties, obligations=tuple(map(of_obligation, verdict.obligations)))

    def annotate_trace(self, trace: Trace) -> Trace:
        """The trace with the values. Raises ValueError if it was read from a file."""
        if not self._sources:
            return trace
        if (origin := trace.origin) is None:
            raise ValueError("a trace from a file does not have the sizes and constants that a watch needs")
        instance, known = max(self._restore_instances(trace, origin), key=lambda each: len(each[1]))
        if (key := (id(instance.spec), *origin.sizes.items())) not in self._readers:
            self._readers[key] = _expression_parser(instance.spec, origin.sizes)
        watched = []
        for source in self._sources:
            values: list[ShownValue | _MissingValue] = []
            try:
                with guard_recursion(self.spec):
                    values.extend(_evaluate_in_states(instance, known, trace, origin, self._readers[key](source)))
            except SpecError as error:  # this instance lacks an element, for example
                values += [_MissingValue(str(error))] * (len(trace.states) - len(values))
            shown = tuple(None if isinstance(each, _MissingValue) else each for each in values)
            undefined = tuple((n, each.reason) for n, each in enumerate(values) if isinstance(each, _MissingValue))
            watched.append(Watched(" ".join(source.text.split()), shown, undefined))
        return replace(trace, watched=tuple(watched))

    def _restore_instances(self, trace: Trace, origin: Origin) -> Iterator[tuple[Instance, Columns]]:
        for spec in {id(each): each for each in self._forms}.values():
            with suppress(ValueError, SpecError):
                instance = instance_from_origin(spec, origin)
                yield instance, trace_columns(instance, trace)


@frozen
class _MissingValue:
    reason: str


def property_named(spec: ir.Spec, text: str) -> ir.Expr | None:
    """The formula of the property of states with this name, if there is one."""
    found = next((p for p in spec.properties if p.name == text and p.kind != "step"), None)
    return None if found is None else build.all_of(found.clauses)


def _expression_parser(spec: ir.Spec, sizes: Mapping[str, int]) -> Callable[[Source], ir.Expr]:
    read = make_expression_reader(spec, sizes)
    return cache(lambda source: property_named(spec, source.text) or read(source, None))


def _add_sent_records(spec: ir.Spec, sources: Sequence[Source]) -> ir.Spec:
    """The spec with a variable for each `sent` in the expressions. Raises SpecError with their errors."""
    read = _expression_parser(spec, {each.name: _ANY_SIZE for each in (*spec.sorts, *spec.orders)})
    known = {each.name for each in (*spec.variables, *spec.constants, *spec.definitions)}
    parts = (part for source in sources for part in subterms(read(source)))
    unknown = {part.name: part.span for part in parts if isinstance(part, ir.Read | ir.Call) and part.name not in known}
    for name in unknown.keys() - {f"sent {message.name}" for message in spec.messages}:
        message = f"`{name}` is unknown, because the spec does not mention it"
        raise SpecError([Diagnostic("Q0744", message, unknown[name], "use it in a property of the spec")])
    if not unknown:
        return spec
    more, names = (
        reload_with_invariants(spec, [f"({name}) == ({name})" for name in unknown]).spec,
        {p.name for p in spec.properties},
    )
    return replace(more, properties=tuple(p for p in more.properties if p.name in names))


def _evaluate_in_states(
    instance: Instance, known: Columns, trace: Trace, origin: Origin, expr: ir.Expr
) -> Iterator[ShownValue | _MissingValue]:
    spec = instance.spec
    missing = Analysis(spec).variables_read(expr) & {v.name for v in spec.variables if v.name not in known}
    states: Iterator[State]
    if missing and origin.from_start:
        interpreter = Interpreter(replace(instance, spec=prepare_for_watch_expression(spec, expr)))
        states = restore_states(interpreter, known, trace.steps)
    else:
        interpreter = Interpreter(replace(instance, spec=replace(spec, actions=())))
        states = (partial_state(spec, known, n) for n in range(len(trace.states)) if not missing)
    for _ in trace.states:
        if (state := next(states, None)) is None:
            yield _MissingValue(f"this run has no value for {', '.join(f'`{name}`' for name in sorted(missing))}")
            continue
        try:
            yield to_value(interpreter.domains(state), expr.type, interpreter.evaluate(expr, state))
        except EvaluationError as error:
            yield _MissingValue(error.message)
