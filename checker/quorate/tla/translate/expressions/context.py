"""What the translations of formulas, actions and membership share in one pass."""

from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

from quorate.source import Span
from quorate.support.waiting import on_wait
from quorate.tla.errors import BadModule, Refusal, TooLarge, Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr
from quorate.tla.translate.expressions.parameters import Parameters
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import with_operands
from quorate.tla.translate.typed.terms import TRUE, UNDEFINED, Form, Local, Term, number
from quorate.tla.translate.typed.types import Boolean, Integer, SetOf, Types

MAX_TERMS = 400_000
"""The most expressions that one pass translates, with each use of an operator that is inlined."""


class Context(ABC):
    """The state of one pass, with the basic translations that formulas, actions and membership share.

    Within `ENABLED` in an instance, the `mapped` definitions are variables with these names.
    """

    def __init__(self, ty: Types, parameters: Parameters) -> None:
        self.ty, self.parameters, self._work = ty, parameters, 0
        self.mapped: dict[Definition, str] = {}
        self._operands: dict[Expr, Term] = {}  # of the expression that is being translated, as it uses them

    @abstractmethod
    def term(self, closure: Closure) -> Term:
        """Translate an expression. One that is undefined for the types so far has the empty type."""

    def count_work(self, span: Span | None) -> None:
        """Count one translated expression. Raises TooLarge at the limit."""
        self._work += 1
        if self._work % 1000 == 0:
            on_wait.get()("translating the module")
        if self._work > MAX_TERMS:
            message = f"the translation has more than {MAX_TERMS:,} parts here"
            raise TooLarge(message, span, "use nested actions less often; each use is a copy")

    def formula(self, closure: Closure) -> Term:
        """Translate an expression that must be a Boolean."""
        return self._operand_of_kind(closure, Boolean)

    def integer(self, closure: Closure) -> Term:
        """Translate an expression that must be an integer."""
        return self._operand_of_kind(closure, Integer)

    def set(self, closure: Closure) -> Term:
        """Translate an expression that must be a set."""
        return self._operand_of_kind(closure, SetOf)

    def _operand_of_kind(self, closure: Closure, kind: type) -> Term:
        self._operands[closure.expr] = operand = logic.as_kind(self.term(closure), kind)
        return operand

    def variable(self, name: str, form: Form = Form.VARIABLE) -> Term:
        return Term(form, self.ty.variable_type(name), data=name) if self.ty.variable_type(name) else UNDEFINED

    def bind_names(self, closure: Closure) -> tuple[list[tuple[Local, Term]], Closure]:
        """Return the names that an expression binds, each with its set, and its body."""
        choices = [self._binder_set(*pair) for pair in zip(closure.expr.binds, closure.parts[:-1], strict=True)]
        names = [
            sets.element_name(binder.name, among) for binder, among in zip(closure.expr.binds, choices, strict=True)
        ]
        return [*zip(names, choices, strict=True)], closure.bind(*(name.term for name in names))

    def _binder_set(self, name: Binder, among: Closure) -> Term:
        """Translate the set of a bound name. It is undefined if an element does not fit the name's pattern."""
        choices = self.set(among)
        if name.items:
            choices = logic.conditional(
                self.ty, sets.for_all(choices, partial(self._fits_pattern, name)), choices, UNDEFINED
            )
            self._operands[among.expr] = choices
        return choices

    def _fits_pattern(self, name: Binder, value: Term) -> Term:
        """Return the condition that a value has the length of a pattern such as `<<a, b>>`."""
        if not name.items:
            return TRUE
        return logic.equality(self.ty, functions.sequence_length(self.ty, value), number(name.items))

    def body_with_value(self, binder: Closure, value: Term) -> Term:
        """Translate the body of an expression whose bound name has this value.

        A prime there must not reach the value.
        """
        if value.may_read_state and Closure(binder.expr.args[-1], binder.env).primes:
            name = Local(binder.expr.binds[0].name, value.type)
            body = logic.let(name, value, self.term(binder.bind(name.term)))
        else:
            body = self.term(binder.bind(value))
        return logic.conditional(self.ty, self._fits_pattern(binder.expr.binds[0], value), body, UNDEFINED)

    def unchanged(self, closure: Closure) -> Term:
        """Return the formula for `UNCHANGED` of an expression."""
        terms = [self.term(item) for item in closure.tuple_items(self.mapped)]
        tests = (with_operands(self.ty, [x], logic.equality(self.ty, prime_term(x, closure), x)) for x in terms)
        return logic.conjunction(tests)


def prime_term(term: Term, closure: Closure) -> Term:
    """Return the value of a term after the step. Raises a Refusal for a second prime or a recursive call."""
    if term.next:
        raise BadModule("this is primed twice", closure.expr.span, "delete a prime")
    if term.open:
        raise Unsupported("a recursion primes a call of itself", closure.expr.span, "pass primed values as arguments")
    if term.form is Form.VARIABLE:
        return Term(Form.NEXT, term.type, data=term.data)
    return Term(Form.PRIMED, term.type, (term,)) if term.reads else term


@contextmanager
def errors_at(span: Span | None) -> Iterator[None]:
    """Give this place to an error that has none, such as one in the library."""
    try:
        yield
    except Refusal as error:
        error.restate(error.message, error.span or span)
        raise
