"""`choose` in logic: a choice function of the set.

A finite structure gives a choice its first candidate, as the interpreter does. So formulas about an instance are exact,
and counterexamples can be replayed. A solver gets only the axioms in `choices`.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import TypeAlias

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import FIRST, choice
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, OptionV, RecordV, Signature, SymbolicValue

_Members: TypeAlias = Callable[[SymbolicValue], Term]

_FLAT = (ty.Bool, ty.Int, ty.Range, ty.Sort, ty.Order, ty.Quorum, ty.Enum, ty.Option, ty.Record, ty.Message)


def first(signature: Signature, type_: ty.Type, contains: _Members) -> SymbolicValue:
    """The first element of a set. Values with Booleans or options have several patterns, and are chosen by parts."""
    if not all(isinstance(part, _FLAT) for part in ty.types_in(type_, signature.spec)):
        raise NotInLogic("proofs do not support `choose` among values that contain sets, maps or sequences")
    shape, *others = signature.shapes(type_)
    match type_:
        case ty.Bool():
            return t.not_(contains(t.FALSE))
        case ty.Option(item):
            inside = first(signature, item, lambda v: contains(OptionV(t.TRUE, v)))
            return OptionV(t.not_(contains(OptionV(t.FALSE, signature.arbitrary(item)))), inside)
        case ty.Record() | ty.Message() if others:
            fields: dict[str, SymbolicValue] = {}
            for name, field in signature.fields(type_):
                fields[name] = first(signature, field, partial(_continues, signature, type_, contains, fields, name))
            return RecordV(fields)
        case _:
            chosen = zip(shape.variables, choice(shape.variables, contains(shape.value), FIRST).values, strict=True)
            return signature.filled(type_, shape.value, {variable.name: value for variable, value in chosen})


def _continues(
    signature: Signature,
    type_: ty.Record | ty.Message,
    contains: _Members,
    earlier: Mapping[str, SymbolicValue],
    name: str,
    value: SymbolicValue,
) -> Term:
    """The formula stating that an element has the earlier fields, and this value for the next one."""
    types, wanted = dict(signature.fields(type_)), {**earlier, name: value}

    def agrees(element: SymbolicValue) -> Term:
        assert isinstance(element, RecordV)
        return t.and_(*(signature.equal(types[f], element.fields[f], x) for f, x in wanted.items()), contains(element))

    return signature.some(type_, agrees)
