"""The result for a liveness property, from the run that violates it."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.interpret.reads import deciding_parts
from quorate.interpret.replay import NotARun, trace_from_states, trace_of_steps
from quorate.interpret.runs import Run
from quorate.interpret.slicing.results import add_key_steps
from quorate.interpret.spans import span_place, span_text
from quorate.language import ir
from quorate.language.analyses.liveness import original_action_numbers
from quorate.language.passes.observers import CHOSEN
from quorate.language.passes.recurrences import is_recurrence_action
from quorate.search.liveness.replay import check_steps
from quorate.support.frozen import frozen
from quorate.verdict import Clause, Cut, PropertyResult, Status
from quorate.verdict.check import ERROR_NAMES

_MAX_EXPLAINED = 20  # states of a loop


@frozen
class LivenessResults:
    """The results in order of declaration. `vacuous` has clauses whose premise is never true. If a limit was reached,
    `cut` is the limit, and some results are unknown. `notes` are additional sentences. `states` are those that the
    searches for fair runs have stored. `unseen` has the properties for which a hunt has found nothing at all.
    `undecided` has the properties with a clause that is not decided, also if another clause is violated."""

    properties: tuple[PropertyResult, ...]
    vacuous: tuple[Clause, ...] = ()
    cut: Cut = ""
    seconds: float = 0.0
    notes: tuple[str, ...] = ()
    states: int = 0
    unseen: frozenset[str] = frozenset()
    undecided: frozenset[str] = frozenset()

    @property
    def is_fully_evaluated(self) -> bool:
        """Whether all formulas were evaluated, so that none can hide an undefined operation."""
        return not self.undecided and all(result.status is not Status.UNKNOWN for result in self.properties)


def liveness_result(property_: ir.Liveness, status: Status, message: str = "") -> PropertyResult:
    return PropertyResult(property_.name, property_.kind, status, span_place(property_.span), message=message)


def undecided_result(property_: ir.Liveness, why: str) -> PropertyResult:
    """Return the result for a property that was not decided."""
    return liveness_result(property_, Status.UNKNOWN, why)


def suspected_run_reason(names: Sequence[str]) -> str:
    """Return the reason to report if a search ends with suspected runs for these properties, but no violation."""
    return f"the search ended with a run that may violate {', '.join(names)} (`--continue` searches on)"


def result_of_error(interpreter: Interpreter, run: Sequence[State], error: EvaluationError) -> PropertyResult:
    """Return the result for a run that ends with an undefined operation or a value outside its range."""
    name = ERROR_NAMES[error.kind]
    trace = trace_from_states(interpreter, run, may_leave=True)
    result = PropertyResult(
        name, error.kind, Status.VIOLATED, span_place(error.span), trace, (), error.message, error.code
    )
    return add_key_steps(result, interpreter, run)


def violation_result(
    interpreter: Interpreter,
    property_: ir.Liveness,
    clause: ir.LeadsTo,
    names: Env,
    run: Run,
    loop_from: int | None,
) -> PropertyResult:
    """Return the result with the trace of a run. Raises NotARun if the interpreter does not confirm its steps."""
    check_steps(interpreter, run)
    if loop_from is not None and run.states[loop_from] != run.states[-1]:
        raise NotARun("the loop does not return to its first state")
    shown_from = None if loop_from is None else len(declared_steps(interpreter.spec, run.steps[:loop_from]))
    trace = trace_of_steps(
        interpreter, run.start, declared_steps(interpreter.spec, run.steps), (clause.goal,), shown_from
    )
    domains = interpreter.domains(run.start)
    values = zip(interpreter.spec.variables, run.start, strict=False)
    observers = [(v, value) for v, value in values if v.kind == "observer"]
    chosen = [(v.name.removeprefix(CHOSEN), v.type, value) for v, value in observers if v.origin is ir.Origin.CHOSEN]
    if all(v.origin is not ir.Origin.TOGGLE for v, _ in observers):  # with it, the clause binds no name of the user
        chosen += [(b.name, b.type, names[b.uid]) for b in clause.binders]
    witnesses = tuple((name, to_value(domains, type_, value)) for name, type_, value in chosen)
    last = run.states[-1 if loop_from is None else loop_from :][-_MAX_EXPLAINED:]
    reads = dict.fromkeys(part for state in last for part in deciding_parts(interpreter, clause.goal, state, names))
    failed = Clause(span_text(clause.span), witnesses, span_place(clause.span), reads=tuple(reads))
    result = replace(liveness_result(property_, Status.VIOLATED), trace=trace, clauses=(failed,))
    return add_key_steps(result, interpreter, Run(run.start, tuple(declared_steps(interpreter.spec, run.steps))))


def declared_steps(spec: ir.Spec, steps: Sequence[EnabledStep]) -> list[EnabledStep]:
    """Return the steps without the ticks of `language.passes.recurrences`, and without the parameters of copies."""
    first, declared = original_action_numbers(spec), []
    for step in steps:
        action = spec.actions[step.action]
        original = first[action.qualified]
        if not is_recurrence_action(spec.actions[original]):
            added = {b.uid for b in action.parameters} - {b.uid for b in spec.actions[original].parameters}
            choices = tuple(choice for choice in step.choices if choice[0].uid not in added)
            declared.append(EnabledStep(original, choices, step.state))
    return declared
