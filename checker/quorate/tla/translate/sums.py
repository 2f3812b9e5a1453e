"""A recursion that adds a number for each element of a set is a `sum`, which proofs support."""

from __future__ import annotations

from dataclasses import replace

from quorate.tla.translate import logic, sets
from quorate.tla.translate.terms import TRUE, UNDEFINED, Choice, Form, Local, Routine, Term, same
from quorate.tla.translate.types import INT, SetOf, Types


def as_sum(ty: Types, routine: Routine, body: Term) -> Term | None:
    """The sum for `IF S = {} THEN 0 ELSE e + F(S \\ {x})`, in which `e` uses `S` only in `x`, any element of `S`.

    A function first tests that `S` is a subset of some set, which then holds for each further call too.
    """
    match body:
        case Term(Form.IF, args=(Term(Form.SUBSET, args=(part, domain)) as is_key, entry, Term(Form.UNDEFINED))):
            found = as_sum(ty, routine, entry) if domain.free.isdisjoint(routine.parameters) else None
            return replace(body, args=(is_key, found, UNDEFINED)) if found and same(found.args[0], part) else None
        case Term(Form.IF, args=(test, Term(Form.LITERAL, data=0), Term(Form.ARITHMETIC, args=operands, data="+"))):
            sets_ = (each for each in routine.parameters if [*map(type, each.type)] == [SetOf])
            whole = next((s for s in sets_ if same(test, logic.equality(ty, s.term, sets.NO_ELEMENTS))), None)
        case _:
            return None
    if whole is None or body.type != INT or not (item := sets.each_of("item", whole.term)).type:
        return None
    chosen = sets.chosen(item, whole.term, TRUE, Choice.WRITTEN)
    others = sets.related(ty, Form.MINUS, whole.term, sets.enumeration(ty, [chosen]))
    again = Term(Form.RECUR, INT, tuple(others if each is whole else each.term for each in routine.parameters), routine)
    for call, added in (operands, operands[::-1]):
        if same(call, again) and not added.open and whole not in (added := _with_name(added, chosen, item)).free:
            return Term(Form.SUM, INT, (whole.term, added), binds=(item,))
    return None


def _with_name(term: Term, part: Term, name: Local) -> Term:
    """The term with a name in place of a part. Named terms and routines that contain the part stay as they are."""
    if same(term, part):
        return name.term
    if term.form is Form.NAMED or not part.free <= term.free:
        return term
    return replace(term, args=tuple(_with_name(each, part, name) for each in term.args))
