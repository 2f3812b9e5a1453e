"""Terms of logic, equality and arithmetic, and those for the members of a union.

Evident results are folded. Folding can drop operands, which `definedness` puts back.
"""

import operator
from collections.abc import Callable, Hashable, Iterable, Sequence

from quorate.tla.translate.typed.terms import (
    FALSE,
    TRUE,
    UNDEFINED,
    Form,
    Local,
    Routine,
    Term,
    boolean,
    is_same_term,
    number,
)
from quorate.tla.translate.typed.types import BOOL, INT, Enum, Member, SetOf, Type, Types, find_member, is_inhabited
from quorate.tla.values.forms import Atom

MAX_REPEATED_SIZE = 12
"""A term of this size is repeated, and not named."""

_FOLDED_OPERATORS: dict[str, Callable[[int, int], int]] = {"+": operator.add, "-": operator.sub, "*": operator.mul}


def atom(ty: Types, value: Atom) -> Term:
    return Term(Form.LITERAL, (ty.enum_of(value),), data=value)


def negation(term: Term) -> Term:
    if term is TRUE or term is FALSE:
        return boolean(term is FALSE)
    return term.args[0] if term.form is Form.NOT else Term(Form.NOT, BOOL, (term,))


def conjunction(parts: Iterable[Term]) -> Term:
    return _junction(Form.AND, TRUE, parts)


def disjunction(parts: Iterable[Term]) -> Term:
    return _junction(Form.OR, FALSE, parts)


def _junction(form: Form, unit: Term, parts: Iterable[Term]) -> Term:
    """Return a flat conjunction or disjunction without its `unit`. A part that decides it ends it."""
    operands: list[Term] = []
    for part in parts:
        if part is negation(unit):
            return Term(form, BOOL, (*operands, part)) if any(operand.can_fail for operand in operands) else part
        operands += part.args if part.form is form else [part] * (part is not unit)
    return Term(form, BOOL, tuple(operands)) if len(operands) > 1 else as_type(operands[0], BOOL) if operands else unit


def conjuncts(term: Term) -> Sequence[Term]:
    return term.args if term.form is Form.AND else [term] * (term is not TRUE)


def implication(premise: Term, conclusion: Term) -> Term:
    if premise.form is Form.LITERAL or conclusion.form is Form.LITERAL:
        return disjunction([negation(premise), conclusion])
    return Term(Form.IMPLIES, BOOL, (premise, conclusion))


def conditional(ty: Types, test: Term, yes: Term, no: Term) -> Term:
    if test is TRUE or test is FALSE or yes is no:
        return no if test is FALSE else yes
    if (yes is TRUE or no is FALSE) and yes.type == no.type:
        return disjunction([test, no]) if yes is TRUE else conjunction([test, yes])
    both = ty.join(yes.type, no.type)
    return Term(Form.IF, both, (test, yes, no)) if both and test.type else UNDEFINED


def if_empty(whole: Term, result: Term) -> Term:
    """Return the result for a set or a sequence whose items have no type: it is empty, or they are undefined."""
    is_empty = whole.is_typed and not whole.open and all(is_inhabited(name.type) for name in whole.free)
    if is_empty and not whole.can_fail:
        return result
    count = Term(Form.SIZE if find_member(whole.type, SetOf) else Form.LENGTH, INT, (whole,))
    test = comparison(">=" if is_empty else "<=", count, number(0))  # the first only evaluates it
    return Term(Form.IF, result.type, (test, result, UNDEFINED)) if whole.type else whole


def quantifier(form: Form, name: Local, among: Term, body: Term) -> Term:
    empty = boolean(form is Form.FORALL)
    if not name.type:
        return if_empty(among, empty)
    return empty if body is empty else Term(form, BOOL, (among, body), binds=(name,))


def arithmetic(sign: str, left: Term, right: Term) -> Term:
    if sign in _FOLDED_OPERATORS and left.form is right.form is Form.LITERAL and left.type == right.type == INT:
        return number(_FOLDED_OPERATORS[sign](left.data, right.data))
    return Term(Form.ARITHMETIC, INT, (left, right), sign) if left.type and right.type else UNDEFINED


def comparison(sign: str, left: Term, right: Term) -> Term:
    return Term(Form.COMPARE, BOOL, (left, right), sign)


def equality(ty: Types, left: Term, right: Term) -> Term:
    if not left.type or not right.type:
        return UNDEFINED
    if not ty.overlap(left.type, right.type):
        return FALSE
    if left.form is right.form is Form.LITERAL:
        return boolean(left.data == right.data)
    both = ty.join(left.type, right.type)
    if is_same_term(left, right) or (len(both) == 1 and isinstance(both[0], Enum) and len(ty.atoms(both[0])) == 1):
        return TRUE
    for union, other in ((left, right), (right, left)):
        if len(other.type) == 1 < len(union.type) and both != union.type:
            return evaluate_once(union, lambda it: test_by_member(ty, it, lambda one: equality(ty, one, other)))  # noqa: B023
    return Term(Form.EQUAL, BOOL, (left, right), both)


# --- members of unions ------------------------------------------------------------------------------


def as_type(term: Term, type_: Type) -> Term:
    """Return the term converted to a type. It is undefined for a value that the type lacks."""
    if term.type == type_:
        return term
    return Term(Form.AS, type_, (term,)) if term.type and type_ else UNDEFINED


def as_kind(term: Term, kind: object) -> Term:
    """Return the term as the member of its type that has this class."""
    return as_type(term, (member,)) if (member := find_member(term.type, kind)) else UNDEFINED


def has_member_type(term: Term, member: Member) -> Term:
    """Return the condition that the term's value belongs to this member of its union type."""
    return TRUE if term.type == (member,) else Term(Form.IS, BOOL, (term,), member)


def test_by_member(ty: Types, term: Term, test: Callable[[Term], Term]) -> Term:
    """Return the condition that `test` holds of the term, as the member of its union type that it is."""
    tests = [test(as_type(term, (member,))) for member in term.type]
    if not tests or all(condition is TRUE for condition in tests):
        return TRUE if tests else UNDEFINED
    pairs = zip(term.type, tests, strict=True)
    return disjunction(
        [
            conjunction([has_member_type(term, member), condition])
            for member, condition in pairs
            if condition is not FALSE
        ]
    )


# --- terms that are used several times --------------------------------------------------------------


def evaluate_once(term: Term, make: Callable[[Term], Term], word: str = "value") -> Term:
    """Return `make(term)`, with the term bound by a `let` unless it is cheap to repeat."""
    if term.size <= MAX_REPEATED_SIZE and term.form not in (Form.LET, Form.UPDATED, Form.WITH):
        return make(term)
    name = Local(word, term.type)
    return let(name, term, make(name.term))


def let(name: Local, value: Term, body: Term) -> Term:
    """Return `LET name == value IN body`, or only the body if it does not use the name."""
    return Term(Form.LET, body.type, (value, body), binds=(name,)) if name in body.free else body


def call(routine: Routine, arguments: Sequence[Term]) -> Term:
    assert routine.body is not None
    if routine.body is UNDEFINED or (routine.body.form is Form.LITERAL and not any(x.can_fail for x in arguments)):
        return routine.body
    return Term(Form.CALL, routine.body.type, tuple(arguments), routine)


def call_helper(
    ty: Types, word: str, arguments: dict[str, Term], make: Callable[..., Term], key: Hashable = None
) -> Term:
    """Return a call of a definition that the module does not have. `make` gives its body for its parameters."""
    key = (word, key, *(argument.type for argument in arguments.values()))
    if key not in ty.helpers:
        parameters = tuple(Local(name, argument.type) for name, argument in arguments.items())
        ty.helpers[key] = Routine(word, None, parameters, make(*(parameter.term for parameter in parameters)))
    return call(ty.helpers[key], [*arguments.values()])
