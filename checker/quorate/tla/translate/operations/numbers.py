"""Where the translation for a proof may list `Nat` or `Int`. It ends them at a bound, and a proof covers all bounds.

So the proof is about the module if each finite run with its violation is also one for all bounds that are large enough.
A step or a violation needs one value of a choice, which such a bound has. Any other quantifier is *cut*: it is
evaluated finitely often, and each time a large bound has its witness, if there is one. This fails if it contains one
of the other kind, whose witness can grow with the bound. An infinite set is never a value.
"""

from collections.abc import Iterable
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.translate.typed.statements import Statement, Verb, walk_statements
from quorate.tla.translate.typed.terms import Form, Term
from quorate.tla.translate.typed.types import BOOL

_DUAL = {Form.FORALL: Form.EXISTS, Form.EXISTS: Form.FORALL, None: None}
_HINT = "use a finite set here, or replace it in the configuration: `Nat <- FiniteNat`"


class _Position(NamedTuple):
    """Within a cut quantifier, only those of the `kind` are allowed. Outside, those of the `kind` are not cut."""

    kind: Form | None
    is_in_cut: bool = False

    @property
    def negated(self) -> _Position:
        return self._replace(kind=_DUAL[self.kind])

    @property
    def operand_position(self) -> _Position:
        return self._replace(kind=None)


class InfiniteSetChecker:
    """Checks where terms use `Nat` or `Int`. Its methods raise Unsupported for a use that a proof cannot cover.

    If it `has_cut_quantifier`, a run for a small bound may not be real.
    """

    def __init__(self) -> None:
        self.has_cut_quantifier = False
        self._seen: set[tuple[Term, _Position]] = set()
        self._span: Span | None = None

    def check_claim(self, formula: Term, span: Span | None) -> None:
        self._check_term(formula, Form.FORALL, span)

    def check_guard(self, formula: Term, span: Span | None) -> None:
        self._check_term(formula, Form.EXISTS, span)

    def value(self, term: Term, span: Span | None) -> None:
        self._check_term(term, None, span)

    def check_choices(self, among: Term, span: Span | None) -> None:
        self._span = span
        self._visit_choices(among, _Position(None))

    def check_statements(self, statements: Iterable[Statement]) -> None:
        for statement in walk_statements(statements):
            check = {Verb.PICK: self.check_choices, Verb.REQUIRE: self.check_guard}.get(statement.verb, self.value)
            for term in statement.terms:
                check(term, statement.span)

    def _check_term(self, term: Term, kind: Form | None, span: Span | None) -> None:
        self._span = span
        self._visit(term, _Position(kind))

    def _visit(self, term: Term, position: _Position) -> None:
        if (term, position) in self._seen:
            return
        self._seen.add((term, position))
        positions = [position.operand_position] * len(term.args)
        match term.form:
            case Form.NUMBERS:
                raise self._refusal("an infinite set of numbers would have to be listed")
            case Form.FORALL | Form.EXISTS if is_unbounded(term.args[0]):
                inner = self._enter_quantifier(term.form, position)
                self._visit_choices(term.args[0], inner.operand_position)
                return self._visit(term.args[1], inner)
            case Form.IN | Form.SUBSET | Form.MINUS | Form.INTERSECT if is_unbounded(term.args[1]):
                of_test = position if term.type == BOOL else position.operand_position
                self._visit_choices(term.args[1], self._enter_quantifier(Form.EXISTS, of_test).operand_position)
                return self._visit(term.args[0], position.operand_position)
            case Form.AND | Form.OR | Form.NAMED | Form.PRIMED:
                positions = [position] * len(term.args)
            case Form.NOT:
                positions = [position.negated]
            case Form.IMPLIES:
                positions = [position.negated, position]
            case Form.FORALL | Form.EXISTS | Form.LET | Form.IF:
                positions[1:] = [position] * (len(term.args) - 1)
            case Form.CALL:
                self._visit(term.data.body, position.operand_position if term.data.is_recursive else position)
        for operand, operand_position in zip(term.args, positions, strict=True):
            self._visit(operand, operand_position)
        return None

    def _refusal(self, message: str) -> Unsupported:
        self._seen.clear()  # a caller can leave out this formula, and its parts must then be refused elsewhere too
        return Unsupported(message, self._span, _HINT)

    def _enter_quantifier(self, quantifier: Form, position: _Position) -> _Position:
        """Return the position within a quantifier over an infinite set. Raises Unsupported if it is not allowed."""
        if quantifier is position.kind:
            return position
        if position.is_in_cut:
            raise self._refusal("a quantifier over an infinite set of numbers is nested in another one")
        self.has_cut_quantifier = True
        return _Position(quantifier, is_in_cut=True)

    def _visit_choices(self, among: Term, of_operand: _Position) -> None:
        if not is_unbounded(among):
            return self._visit(among, of_operand)
        sets = _growing_operands(among)
        for operand in sets:
            self._visit_choices(operand, of_operand)
        for operand in among.args[len(sets) :]:
            self._visit(operand, of_operand)
        return None


def _growing_operands(among: Term) -> tuple[Term, ...]:
    """Return the first operands of a set, with which it only gains elements."""
    counts = {Form.NAMED: 1, Form.UNION: 2, Form.MINUS: 1, Form.INTERSECT: 1, Form.IMAGE: len(among.binds)}
    return among.args[: counts.get(among.form, 0)]


def is_unbounded(among: Term) -> bool:
    """Whether a set is `Nat` or `Int`, or grows with one of them."""
    return among.form is Form.NUMBERS or any(map(is_unbounded, _growing_operands(among)))
