"""Translation of actions to the code of the evaluator. It follows `interpret.execute`.

Each statement has the rest of its step as an operand (steps.h), so a body is translated from its end.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import takewhile
from typing import NamedTuple, assert_never

from quorate.language import ir
from quorate.language.analyses.expressions import conjuncts
from quorate.language.passes.constraints import constraint_statements
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.evaluator.code import UNDEFINED, Op, Risk, Term
from quorate.native.evaluator.expressions import Expressions, Variable


class _Line(NamedTuple):
    """A guard, or a statement that binds a register. It `always_continues` if the rest runs at least once."""

    op: Op
    value: Term
    register: int = 0
    always_continues: bool = False

    def may_precede(self, other: _Line) -> bool:
        """Whether the steps and failures stay the same if this guard is tested before the line above it."""
        if other.value.risk or (other.op is not Op.REQUIRE and other.register in self.value.reads):
            return False
        return not self.value.risk or other.always_continues


def _with_early_guards(lines: Iterable[_Line]) -> list[_Line]:
    """The lines with each guard before the choices that it does not depend on."""
    ordered: list[_Line] = []
    for line in lines:
        place = len(ordered)
        for above in reversed(range(place) if line.op is Op.REQUIRE else ()):
            if not line.may_precede(ordered[above]):
                break
            place = place if ordered[above].op is Op.REQUIRE else above
        ordered.insert(place, line)
    return ordered


@dataclass
class Statements:
    """Translates actions. `in_order`: choices have the interpreter's order. `is_ghost`: no bound may cut the step."""

    expressions: Expressions
    in_order: bool
    is_ghost: bool = False
    _procedures: dict[str, tuple[Term, Term]] = field(default_factory=dict, init=False)

    def __post_init__(self) -> None:
        self._code, self._spec = self.expressions.code, self.expressions.instance.spec
        self._types = {variable.name: variable.type for variable in self._spec.variables}

    @cached_property
    def _ghost(self) -> Statements:
        return replace(self, is_ghost=True)

    def action(self, action: ir.ActionDecl) -> Term:
        """The code that takes all steps of an action, and checks those that a constraint cuts."""
        body, rest = action.body, self._end(action)
        if self.expressions.instance.decl.constraints and (tests := constraint_statements(action)):
            first = body.index(tests[0])
            rest = beyond = self._block(body[first + len(tests) :], rest)
            for test in reversed(tests):
                condition = self._uncut(self._term(test.condition))
                rest = self._node(Op.CONSTRAIN, condition, rest, beyond, a=self._code.cut(test.bound))
            body = body[:first]
        return self._block(body, rest, map(self._choice, action.parameters))

    def fair_action(self, action: ir.ActionDecl, leader: int) -> Term:
        """The code that takes all steps of an action, with their fairness groups."""
        choices = [*map(self._choice, action.parameters)]
        if action.fairness is None:
            return self._block(action.body, self._end(action), choices)
        if any(each.value.risk is Risk.CUT for each in choices):
            raise UnsupportedError("a bound can cut the choices for a parameter of a fair step")
        group = self.expressions.literal(*self.expressions.names(action.fair_parameters))
        body, is_fair = self._block(action.body, self._end(action)), self._term(action.fairness.where)
        guards = takewhile(lambda each: isinstance(each, ir.Require), action.body)
        early = takewhile(lambda line: not line.value.risk, (line for each in guards for line in self._lines(each)))
        return self._chain([*choices, *early], self._node(Op.FAIR, group, body, is_fair, a=leader))

    def _end(self, action: ir.ActionDecl) -> Term:
        return self._ghost._block(action.ghost_updates, self._node(Op.EMIT))

    def _block(self, statements: Sequence[ir.Statement], rest: Term, before: Iterable[_Line] = ()) -> Term:
        lines: list[_Line] = []
        for statement in reversed(statements):
            if isinstance(statement, ir.Within | ir.Choice | ir.Invoke):
                lines, rest = [], self._control(statement, self._chain(lines, rest))
            else:
                lines[:0] = self._lines(statement)
        return self._chain([*before, *lines], rest)

    def _chain(self, lines: Iterable[_Line], rest: Term) -> Term:
        for line in reversed(_with_early_guards(lines)):
            rest = self._node(line.op, line.value, rest, a=line.register)
        return rest

    def _lines(self, statement: ir.Statement) -> Iterator[_Line]:
        match statement:
            case ir.Require(condition):
                yield from self._guards(condition)
            case ir.Let(binder, value):
                yield self._assignment(self._code.name(binder.uid), self._term(value))
            case ir.Pick(binder, where):
                yield self._choice(self.expressions.analysis.narrow_subset_binder(binder, where))
                yield from () if where is None else self._guards(where)
            case ir.Assign(variable, value):
                new, type_ = self._term(value), self.expressions.types.of(self._types[variable])
                if type_.has_ranges:
                    new = self._code.node(Op.IN_RANGE, new, a=type_.position, risk=Risk.UNDEFINED)
                yield self._assignment(self._code.name(Variable(variable)), new)
            case _:
                raise UnsupportedError(f"the evaluator does not support `{type(statement).__name__}`")

    def _control(self, statement: ir.Within | ir.Choice | ir.Invoke, rest: Term) -> Term:
        match statement:
            case ir.Within(condition, bound):
                failure = UNDEFINED if self.is_ghost else self._code.cut(bound)
                return self._node(Op.WITHIN, self._uncut(self._term(condition)), rest, a=failure)
            case ir.Choice(branches, otherwise):
                chosen = self._block(otherwise, rest)
                for test, body in reversed(branches):
                    chosen = self._node(Op.BRANCH, self._term(test), self._block(body, rest), chosen)
                return chosen
            case ir.Invoke():
                return self._invoke(statement, rest)
            case _:
                assert_never(statement)

    def _invoke(self, call: ir.Invoke, rest: Term) -> Term:
        """A procedure has one more parameter: the position of the code that follows the call."""
        procedure = next(each for each in self._spec.procedures if each.name == call.procedure)
        if procedure.name not in self._procedures:
            after = self._code.name(object())
            self._procedures[procedure.name] = self._block(procedure.body, self._node(Op.JUMP, after)), after
        body, after = self._procedures[procedure.name]
        names = (*self.expressions.names(procedure.parameters), after)
        values = (*map(self._term, call.arguments), self._code.constant(rest.operand))
        return self._chain(map(self._assignment, names, values), body)

    def _guards(self, condition: ir.Expr) -> Iterator[_Line]:
        return (_Line(Op.REQUIRE, self._term(part)) for part in conjuncts(condition))

    def _assignment(self, name: Term, value: Term) -> _Line:
        return _Line(Op.ASSIGN, value, name.register, always_continues=True)

    def _choice(self, binder: ir.Binder) -> _Line:
        domain = self.expressions.domain(binder, in_order=self.in_order)
        has_values = binder.domain is None and self.expressions.values.domains.size(binder.type) > 0
        return _Line(Op.PICK, domain, self._code.name(binder.uid).register, has_values)

    def _term(self, expr: ir.Expr | None) -> Term:
        term = self.expressions.term(expr)
        return self._uncut(term) if self.is_ghost else term

    def _uncut(self, term: Term) -> Term:
        return self._code.node(Op.UNCUT, term) if term.risk is Risk.CUT else term

    def _node(self, op: Op, *operands: Term, a: int = 0) -> Term:
        """A statement has no value, so nothing needs to be known about it."""
        return Term(self._code.node(op, *operands, a=a).operand)
