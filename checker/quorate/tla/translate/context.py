"""What the translations of formulas, actions and membership share in one pass."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

from quorate.source import Span
from quorate.support.waiting import on_wait
from quorate.tla.errors import BadModule, Refusal, TooLarge, Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.definedness import with_operands
from quorate.tla.translate.parameters import Parameters
from quorate.tla.translate.terms import TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.types import Boolean, Integer, SetOf, Types

MOST_TERMS = 400_000
"""The most expressions that one pass translates, with each use of an operator that is inlined."""


class Context(ABC):
    """Within `ENABLED` in an instance, the `mapped` definitions are variables with these names."""

    def __init__(self, ty: Types, parameters: Parameters) -> None:
        self.ty, self.parameters, self._work = ty, parameters, 0
        self.mapped: dict[Definition, str] = {}
        self._operands: dict[Expr, Term] = {}  # of the expression that is being translated, as it uses them

    @abstractmethod
    def term(self, closure: Closure) -> Term:
        """An expression that is undefined for the types so far has the empty type."""

    def spend(self, span: Span | None) -> None:
        self._work += 1
        if self._work % 1000 == 0:
            on_wait.get()("translating the module")
        if self._work > MOST_TERMS:
            message = f"the translation has more than {MOST_TERMS:,} parts here"
            raise TooLarge(message, span, "use nested actions less often; each use is a copy")

    def formula(self, closure: Closure) -> Term:
        return self._of_kind(closure, Boolean)

    def integer(self, closure: Closure) -> Term:
        return self._of_kind(closure, Integer)

    def set(self, closure: Closure) -> Term:
        return self._of_kind(closure, SetOf)

    def _of_kind(self, closure: Closure, kind: type) -> Term:
        self._operands[closure.expr] = found = logic.as_kind(self.term(closure), kind)
        return found

    def variable(self, name: str, form: Form = Form.VARIABLE) -> Term:
        return Term(form, self.ty.variable(name), data=name) if self.ty.variable(name) else UNDEFINED

    def bounds(self, closure: Closure) -> tuple[list[tuple[Local, Term]], Closure]:
        """The names that an expression binds, each with its set, and its body."""
        choices = [self._choices(*each) for each in zip(closure.expr.binds, closure.parts[:-1], strict=True)]
        names = [sets.each_of(each.name, among) for each, among in zip(closure.expr.binds, choices, strict=True)]
        return [*zip(names, choices, strict=True)], closure.inside(*(each.term for each in names))

    def _choices(self, name: Binder, among: Closure) -> Term:
        """A set, which is undefined if an element does not fit the pattern of the name."""
        found = self.set(among)
        if name.items:
            found = logic.conditional(self.ty, sets.for_all(found, partial(self._fits, name)), found, UNDEFINED)
            self._operands[among.expr] = found
        return found

    def _fits(self, name: Binder, value: Term) -> Term:
        if not name.items:
            return TRUE
        return logic.equality(self.ty, functions.sequence_length(self.ty, value), number(name.items))

    def inside(self, binder: Closure, value: Term) -> Term:
        """The body of an expression whose bound name has this value. A prime there must not reach the value."""
        if value.may_read_state and Closure(binder.expr.args[-1], binder.env).primes:
            name = Local(binder.expr.binds[0].name, value.type)
            body = logic.let(name, value, self.term(binder.inside(name.term)))
        else:
            body = self.term(binder.inside(value))
        return logic.conditional(self.ty, self._fits(binder.expr.binds[0], value), body, UNDEFINED)

    def unchanged(self, closure: Closure) -> Term:
        terms = [self.term(each) for each in closure.items(self.mapped)]
        tests = (with_operands(self.ty, [x], logic.equality(self.ty, primed(x, closure), x)) for x in terms)
        return logic.conjunction(tests)


def primed(term: Term, closure: Closure) -> Term:
    if term.next:
        raise BadModule("this is primed twice", closure.expr.span, "delete a prime")
    if term.open:
        raise Unsupported("a recursion primes a call of itself", closure.expr.span, "pass primed values as arguments")
    if term.form is Form.VARIABLE:
        return Term(Form.NEXT, term.type, data=term.data)
    return Term(Form.PRIMED, term.type, (term,)) if term.reads else term


@contextmanager
def placed(span: Span | None) -> Iterator[None]:
    """Gives this place to an error that has none, such as one in the library."""
    try:
        yield
    except Refusal as error:
        error.restate(error.message, error.span or span)
        raise
