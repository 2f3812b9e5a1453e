"""The values of the names that a liveness clause binds.

The ranges in the type of a name do not bound its values if it has a domain: `S union {3}` has the type of `S`.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import product
from typing import assert_never

from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.source import Span


def computes_integers(spec: ir.Spec, binder: ir.Binder) -> bool:
    """Return whether only the domain of the name says which integers its values have."""
    parts = ty.types_in(binder.type, spec)
    return binder.domain is not None and any(isinstance(part, ty.Int | ty.Range) for part in parts)


def bound_name_values(interpreter: Interpreter, clause: ir.LeadsTo) -> dict[int, list[Value]]:
    """Return, by uid, the values that each name which `computes_integers` takes in any valuation.

    An undefined domain has none.
    """
    by_uid = {b.uid: dict[Value, None]() for b in clause.binders if computes_integers(interpreter.spec, b)}

    def collect(binders: Sequence[ir.Binder], state: State, names: Env) -> None:
        if any(binder.uid in by_uid for binder in binders):
            with suppress(EvaluationError):
                for value in interpreter.choices(binders[0], state, names):
                    by_uid.get(binders[0].uid, {})[value] = None
                    collect(binders[1:], state, {**names, binders[0].uid: value})

    for valuation in range(len(interpreter.instance.valuations)):
        collect(clause.binders, (*[None] * len(interpreter.spec.variables), valuation), {})
    return {uid: [*values] for uid, values in by_uid.items()}


def with_exact_ranges(interpreter: Interpreter, clause: ir.LeadsTo) -> ir.LeadsTo | None:
    """Return the clause with types that contain all values of its names.

    None if a record has a field outside of its range.
    """
    values = bound_name_values(interpreter, clause)
    binders = [
        replace(b, type=_smallest_type_for(b.type, values[b.uid], b.span)) if b.uid in values else b
        for b in clause.binders
    ]
    for valuation, binder in product(interpreter.instance.valuations, binders):  # a range can depend on constants
        if (outside := valuation.domains.range_checker(binder.type)) and any(map(outside, values.get(binder.uid, ()))):
            return None
    return replace(clause, binders=tuple(binders))


def _smallest_type_for(type_: ty.Type, values: Sequence[Value], span: Span) -> ty.Type:
    """Return the type with the smallest ranges that contain the integers of these values.

    Records keep their declared ranges.
    """
    match type_:
        case ty.Int() | ty.Range():
            ends = min(values, default=0), max(values, default=0)
            return ty.Range(*(ir.Const(end, type=ty.Int(), span=span) for end in ends))
        case ty.Option(item):
            return ty.Option(_smallest_type_for(item, [value for value in values if value is not None], span))
        case ty.Set(item) | ty.Seq(_, item):
            return replace(type_, item=_smallest_type_for(item, [part for value in values for part in value], span))
        case ty.Map(key, item):
            return ty.Map(key, _smallest_type_for(item, [part for value in values for part in value], span))
        case (
            ty.Bool() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum() | ty.Record() | ty.Message() | ty.Bag()
            | ty.Queue()
        ):  # fmt: skip
            return type_
        case _:
            assert_never(type_)
