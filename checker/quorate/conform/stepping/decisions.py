"""The conditions that made a step send or assign what it did, for the report of a step that differs from an event."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from typing import Final

from quorate.conform.stepping.action_bodies import built_messages, statements
from quorate.conform.stepping.single_step import Driver
from quorate.interpret.closures import OTHER_KEYS, Env
from quorate.interpret.evaluate import OLD, PICKS
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.execute import CompiledBody, Executor, WorkingState, prepend_hook, run_body
from quorate.interpret.interpreter import EnabledStep, State
from quorate.interpret.witness import Evaluation, explain_condition
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.verdict import Clause

MAX_CONDITIONS = 4
"""A report shows this many conditions of a step: the last ones, which are nearest to the effect."""

_EXECUTED: Final = next(OTHER_KEYS)
"""The key in the environment for the statements that have begun, each with the state and the names before it."""


def explain_effects(driver: Driver, before: State, step: EnabledStep, names: Collection[str]) -> tuple[Clause, ...]:
    """Take the step again, and explain the conditions that decided these effects of it.

    An effect is named by a variable, a kind of messages, or a field such as `Vote.granted`.
    """
    effects, found = _Effects(driver, names), list[Clause]()
    with suppress(EvaluationError):  # the conditions before an undefined one are still right
        for statement, state, env in _executed_statements(driver, before, step):
            conditions = effects.deciding_conditions(statement, state, env)
            found += (explain_condition(driver, each, effects.named) for each in conditions)
    return tuple(dict.fromkeys(found))[-MAX_CONDITIONS:]


def _executed_statements(driver: Driver, before: State, step: EnabledStep) -> Iterable[tuple[ir.Statement, State, Env]]:
    action = driver.spec.actions[step.action]
    code = _ListingExecutor(driver.machine(before).evaluator, driver.spec).compile_block(action.body)
    given, picks = step.choices[: len(action.parameters)], step.choices[len(action.parameters) :]
    ends = run_body(code, list(before), {OLD: before, _EXECUTED: (), **{binder.uid: value for binder, value in given}})
    return next((end[1][_EXECUTED] for end in ends if isinstance(end, tuple) and end[1].get(PICKS, ()) == picks), ())


class _ListingExecutor(Executor):
    """Compiles statements so that each adds itself to the list of executed ones."""

    def _compile_statement(self, statement: ir.Statement) -> CompiledBody:
        def note(s: WorkingState, e: Env) -> None:
            e[_EXECUTED] = (*e[_EXECUTED], (statement, tuple(s), dict(e)))

        return prepend_hook(note, super()._compile_statement(statement))


class _Effects:
    """Sees the executed statements in order. `named` has the expression behind each `let` and argument so far."""

    def __init__(self, driver: Driver, names: Collection[str]) -> None:
        self._driver, self._spec, self._names = driver, driver.spec, names
        self._kinds = {name.partition(".")[0] for name in names}
        self._variables = {v.name for v in self._spec.variables if v.short_name in names and not v.holds_messages}
        self.named: dict[int, Evaluation] = {}

    def deciding_conditions(self, statement: ir.Statement, state: State, env: Env) -> Iterator[Evaluation]:
        """Yield the conditions of a statement on which one of the effects depends."""
        match statement:
            case ir.Let(binder, value):
                self.named[binder.uid] = Evaluation(value, state, env)
            case ir.Invoke(name, arguments):
                parameters = next(each.parameters for each in self._spec.procedures if each.name == name)
                self.named |= {p.uid: Evaluation(a, state, env) for p, a in zip(parameters, arguments, strict=True)}
            case ir.Choice(branches=branches) if self._has_effect(statement):
                for test, _ in branches:
                    if test.span != statement.span:  # else the user has not written it
                        yield Evaluation(test, state, env)
                    if self._driver.evaluate(test, state, env, env[OLD]):
                        break
            case ir.Assign():
                for value in self._values_of_effects(statement):
                    yield from self._conditions_in(Evaluation(value, state, env))

    def _has_effect(self, choice: ir.Choice) -> bool:
        assigned = (each.variable for each in statements(self._spec, [choice]) if isinstance(each, ir.Assign))
        kinds = (kind for kind, _ in built_messages(self._spec, [choice]))
        return not (self._variables.isdisjoint(assigned) and self._kinds.isdisjoint(kinds))

    def _values_of_effects(self, assignment: ir.Assign) -> Iterator[ir.Expr]:
        if assignment.variable in self._variables:
            yield assignment.value
        layouts = {message.name: message.layout for message in self._spec.messages}
        for kind, message in built_messages(self._spec, [assignment]):
            fields = zip(layouts[kind], message.fields, strict=True)
            yield from (value for (name, _), value in fields if f"{kind}.{name}" in self._names)

    def _conditions_in(self, value: Evaluation) -> Iterator[Evaluation]:
        """Yield the value itself if it is a formula, or else the conditions of the `if` expressions that select it."""
        expr, state, env = value
        match expr:
            case _ if not free_uids(expr) <= env.keys():  # a loop sends several messages
                return
            case ir.WithAt(value=part) | ir.Lift(operand=part):
                yield from self._conditions_in(value._replace(expr=part))
            case ir.If(condition=test, then=then, otherwise=otherwise) if expr.written:
                yield value._replace(expr=test)
                taken = then if self._driver.evaluate(test, state, env, env[OLD]) else otherwise
                yield from self._conditions_in(value._replace(expr=taken))
            case ir.Local(uid=uid) if uid in self.named and expr.type != ty.Bool():
                yield from self._conditions_in(self.named[uid])
            case ir.Local(uid=uid) if uid not in self.named:
                return
            case ir.Node(type=ty.Bool()) if not isinstance(expr, ir.Const):
                yield value
