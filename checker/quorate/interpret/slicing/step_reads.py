"""What the steps of a spec read: the statements of an action run again, and each expression says what decides it."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, FailedStep, State
from quorate.interpret.metered import MeteredInterpreter
from quorate.interpret.reads import PartReader, bindings
from quorate.interpret.replay import TraceWriter
from quorate.interpret.slicing.key_steps import Reads
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_with_callees
from quorate.verdict import RecordValue, ShownValue
from quorate.verdict.trace import ReadPart

_WORK_PER_VISIT = 10  # the work to look at one expression


class StepReader(PartReader):
    """Collects what steps read in one state. Its methods can raise TooCostly."""

    def __init__(self, interpreter: MeteredInterpreter, state: State) -> None:
        super().__init__(interpreter, state, state)
        self._meter, self._spec, self._before = interpreter.meter, interpreter.spec, state
        self._positions = {variable.name: i for i, variable in enumerate(self._spec.variables)}
        self._procedures = {procedure.name: procedure for procedure in self._spec.procedures}
        self._messages: dict[RecordValue, None] = {}
        self._skipped: list[Sequence[ir.Statement]] = []
        self._assigned = ""

    @property
    def reads(self) -> Reads:
        skipped = (each for each in walk_with_callees(self._spec, tuple(self._skipped)) if isinstance(each, ir.Assign))
        parts = tuple(ReadPart(part.variable, part.keys) for part in self.parts)
        return Reads(parts, tuple(self._messages), frozenset(each.variable for each in skipped))

    def follow_step(self, taken: EnabledStep | FailedStep, *, with_ghosts: bool) -> None:
        """Record what a step reads in its guards and its values, up to an undefined operation."""
        action = self._spec.actions[taken.action]
        count = len(action.parameters)
        env = {binder.uid: value for binder, value in taken.choices[:count]}
        if len(env) < count:  # the domain of a parameter is undefined
            return
        picks = (value for _, value in taken.choices[count:])
        with suppress(EvaluationError):
            self._visit_domains(action, env)
            for statement in self._execute((*action.body, *(action.ghost_updates if with_ghosts else ())), env, picks):
                match statement:
                    case ir.Require(condition=condition):
                        self.visit(condition, env)
                    case ir.Assign():
                        self._visit_assignment(statement, env)

    def follow_obstacles(self, action: ir.ActionDecl) -> None:
        """Record what decides the first false guard of each choice of an action, and the messages that it refuses."""
        with suppress(EvaluationError):
            for env in bindings(self._interpreter, action.parameters, self._before, {}, self._before):
                known, self._state, self._visits = dict(self.parts), self._before, 0
                guard = self._first_false_guard(action, env)
                if guard is None or guard.origin is ir.Origin.ADDRESSED:
                    self.parts = known
                else:
                    self.visit(guard.condition, env)
                    if action.takes_message and action.message is not None:
                        writer = TraceWriter(self._interpreter, self._before)
                        self._messages[writer.show_message(action.message, env[action.parameters[-1].uid])] = None

    def _first_false_guard(self, action: ir.ActionDecl, env: Env) -> ir.Require | None:
        guards = (each for each in self._execute(action.body, env, iter(())) if isinstance(each, ir.Require))
        return next((each for each in guards if not self._value(each.condition, env)), None)

    def _execute(
        self, statements: Sequence[ir.Statement], env: Env, picks: Iterator[Value]
    ) -> Iterator[ir.Require | ir.Assign]:
        """Run statements, and yield each guard and assignment before its turn. Records what the others read.

        When no `picks` are left, a `pick` takes its first value. If it has none, it is yielded as a false guard.
        """
        for statement in statements:
            self._meter.spend(_WORK_PER_VISIT)
            match statement:
                case ir.Require():
                    yield statement
                case ir.Assign(variable=name, value=value):
                    yield statement
                    i = self._positions[name]
                    self._state = (*self._state[:i], self._value(value, env), *self._state[i + 1 :])
                case ir.Let(binder=binder, value=value):
                    env |= self._visit_and_bind([binder], [value], env)
                case ir.Pick():
                    yield from self._pick(statement, env, picks)
                case ir.Choice():
                    yield from self._execute(self._choose_branch(statement, env), env, picks)
                case ir.Invoke(procedure=name, arguments=arguments):
                    env |= self._visit_and_bind(self._procedures[name].parameters, arguments, env)
                    yield from self._execute(self._procedures[name].body, env, picks)
                case ir.Within():  # a bound of the instance is not a part of the protocol
                    pass

    def _pick(self, pick: ir.Pick, env: Env, picks: Iterator[Value]) -> Iterator[ir.Require]:
        binder, where = pick.binder, pick.where or ir.Const(True, type=ty.Bool(), span=pick.span)
        choices = (each[binder.uid] for each in bindings(self._interpreter, [binder], self._state, env, self._old))
        admitted = (value for value in choices if self._value(where, {**env, binder.uid: value}))
        for value in chain(picks, admitted):
            env[binder.uid] = value
            if binder.domain is not None:
                self._record_member(binder.domain, value, env)
            yield ir.Require(where, pick.span)
            return
        yield ir.Require(ir.Quantified("exists", (binder,), None, where, type=where.type, span=pick.span), pick.span)

    def _choose_branch(self, choice: ir.Choice, env: Env) -> Sequence[ir.Statement]:
        for number, (test, body) in enumerate(choice.branches):
            self.visit(test, env)
            if self._value(test, env):
                self._skipped += [*(later for _, later in choice.branches[number + 1 :]), choice.otherwise]
                return body
            self._skipped.append(body)
        return choice.otherwise

    def _visit_domains(self, action: ir.ActionDecl, env: Env) -> None:
        for binder in action.parameters[: -1 if action.takes_message else None]:
            if binder.domain is not None:
                self._record_member(binder.domain, env[binder.uid], env)

    def _visit_assignment(self, statement: ir.Assign, env: Env) -> None:
        """Record what the new entries depend on. A step does not read the entries and messages that it only keeps."""
        value, variable = statement.value, self._variables.get(statement.variable)
        if variable is None:
            return
        self._assigned = variable.name if variable.is_network_state else ""
        while isinstance(value, ir.WithAt) and _root_variable(value.operand) == variable.name:
            self.visit(value.key, env)
            value = value.value
        self.visit(value, env)
        self._assigned = ""

    def visit(self, expr: ir.Expr, env: Env, keys: tuple[ShownValue, ...] = ()) -> None:
        self._meter.spend(_WORK_PER_VISIT)
        super().visit(expr, env, keys)

    def _record_read(self, name: str, keys: tuple[ShownValue, ...] = ()) -> None:
        if name != self._assigned:
            super()._record_read(name, keys)


def _root_variable(expr: ir.Expr) -> str | None:
    """Return the variable of which the expression is an entry."""
    while isinstance(expr, ir.At):
        expr = expr.operand
    return expr.name if isinstance(expr, ir.Read) else None
