"""Terms of logic, equality and arithmetic, and those for the members of a union.

Evident results are folded. Folding can drop operands, which `definedness` puts back.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Hashable, Iterable, Sequence

from quorate.tla.translate.terms import FALSE, TRUE, UNDEFINED, Form, Local, Routine, Term, number, same, truth
from quorate.tla.translate.types import BOOL, INT, Enum, Member, SetOf, Type, Types, find, is_inhabited
from quorate.tla.values import Atom

SMALL = 12
"""A term of this size is repeated, and not named."""

_FOLDED: dict[str, Callable[[int, int], int]] = {"+": operator.add, "-": operator.sub, "*": operator.mul}


def atom(ty: Types, value: Atom) -> Term:
    return Term(Form.LITERAL, (ty.enum(value),), data=value)


def negation(term: Term) -> Term:
    if term is TRUE or term is FALSE:
        return truth(term is FALSE)
    return term.args[0] if term.form is Form.NOT else Term(Form.NOT, BOOL, (term,))


def conjunction(parts: Iterable[Term]) -> Term:
    return _junction(Form.AND, TRUE, parts)


def disjunction(parts: Iterable[Term]) -> Term:
    return _junction(Form.OR, FALSE, parts)


def _junction(form: Form, unit: Term, parts: Iterable[Term]) -> Term:
    kept: list[Term] = []
    for part in parts:
        if part is negation(unit):
            return Term(form, BOOL, (*kept, part)) if any(each.can_fail for each in kept) else part
        kept += part.args if part.form is form else [part] * (part is not unit)
    return Term(form, BOOL, tuple(kept)) if len(kept) > 1 else as_type(kept[0], BOOL) if kept else unit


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
    """The result for a set or a sequence whose items have no type: it is empty, or else its items are undefined."""
    is_empty = whole.is_typed and not whole.open and all(is_inhabited(name.type) for name in whole.free)
    if is_empty and not whole.can_fail:
        return result
    count = Term(Form.SIZE if find(whole.type, SetOf) else Form.LENGTH, INT, (whole,))
    test = comparison(">=" if is_empty else "<=", count, number(0))  # the first only evaluates it
    return Term(Form.IF, result.type, (test, result, UNDEFINED)) if whole.type else whole


def quantified(form: Form, name: Local, among: Term, body: Term) -> Term:
    empty = truth(form is Form.FORALL)
    if not name.type:
        return if_empty(among, empty)
    return empty if body is empty else Term(form, BOOL, (among, body), binds=(name,))


def arithmetic(sign: str, left: Term, right: Term) -> Term:
    if sign in _FOLDED and left.form is right.form is Form.LITERAL and left.type == right.type == INT:
        return number(_FOLDED[sign](left.data, right.data))
    return Term(Form.ARITHMETIC, INT, (left, right), sign) if left.type and right.type else UNDEFINED


def comparison(sign: str, left: Term, right: Term) -> Term:
    return Term(Form.COMPARE, BOOL, (left, right), sign)


def equality(ty: Types, left: Term, right: Term) -> Term:
    if not left.type or not right.type:
        return UNDEFINED
    if not ty.overlap(left.type, right.type):
        return FALSE
    if left.form is right.form is Form.LITERAL:
        return truth(left.data == right.data)
    both = ty.join(left.type, right.type)
    if same(left, right) or (len(both) == 1 and isinstance(both[0], Enum) and len(ty.atoms(both[0])) == 1):
        return TRUE
    for union, other in ((left, right), (right, left)):
        if len(other.type) == 1 < len(union.type) and both != union.type:
            return shared(union, lambda it: holds_for(ty, it, lambda one: equality(ty, one, other)))  # noqa: B023
    return Term(Form.EQUAL, BOOL, (left, right), both)


# --- members of unions ------------------------------------------------------------------------------


def as_type(term: Term, type_: Type) -> Term:
    if term.type == type_:
        return term
    return Term(Form.AS, type_, (term,)) if term.type and type_ else UNDEFINED


def as_kind(term: Term, of: object) -> Term:
    """The term as the member of its type that has this class."""
    return as_type(term, (member,)) if (member := find(term.type, of)) else UNDEFINED


def is_member(term: Term, member: Member) -> Term:
    return TRUE if term.type == (member,) else Term(Form.IS, BOOL, (term,), member)


def holds_for(ty: Types, term: Term, test: Callable[[Term], Term]) -> Term:
    """A condition that is made for each member of the term's type."""
    tests = [test(as_type(term, (member,))) for member in term.type]
    if not tests or all(each is TRUE for each in tests):
        return TRUE if tests else UNDEFINED
    pairs = zip(term.type, tests, strict=True)
    return disjunction([conjunction([is_member(term, member), each]) for member, each in pairs if each is not FALSE])


# --- terms that are used several times --------------------------------------------------------------


def shared(term: Term, make: Callable[[Term], Term], word: str = "value") -> Term:
    """`make(term)`, in which the term is written and evaluated once."""
    if term.size <= SMALL and term.form not in (Form.LET, Form.UPDATED, Form.WITH):
        return make(term)
    name = Local(word, term.type)
    return let(name, term, make(name.term))


def let(name: Local, value: Term, body: Term) -> Term:
    return Term(Form.LET, body.type, (value, body), binds=(name,)) if name in body.free else body


def call(routine: Routine, arguments: Sequence[Term]) -> Term:
    assert routine.body is not None
    if routine.body is UNDEFINED or (routine.body.form is Form.LITERAL and not any(x.can_fail for x in arguments)):
        return routine.body
    return Term(Form.CALL, routine.body.type, tuple(arguments), routine)


def helper(ty: Types, word: str, arguments: dict[str, Term], make: Callable[..., Term], key: Hashable = None) -> Term:
    """A call of a definition that the module does not have. `make` gives its body for its parameters."""
    key = (word, key, *(each.type for each in arguments.values()))
    if key not in ty.helpers:
        parameters = tuple(Local(name, each.type) for name, each in arguments.items())
        ty.helpers[key] = Routine(word, None, parameters, make(*(each.term for each in parameters)))
    return call(ty.helpers[key], [*arguments.values()])
