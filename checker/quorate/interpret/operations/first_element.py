"""`choose`: the first element of a set, in an order that depends only on the values."""

from collections.abc import Callable
from functools import cmp_to_key, partial
from typing import Any, assert_never

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.defaults import default_value
from quorate.source import Span


def compile_choose(expr: ir.First, compiled: Callable[[ir.Expr], Eval], domains: Domains) -> Eval:
    """The first element. The set must not be empty."""
    whole, rank = compiled(expr.operand), _choose_order_key(compiled, domains, expr.type, expr.span)

    def chosen(s: StateValues, e: Env) -> Value:
        elements = whole(s, e)
        if not elements:
            raise EvaluationError(
                "Q0615", f"`{expr.span.text}` is undefined, since there is no such element", expr.span
            )
        return min(elements, key=rank)

    return chosen


def _choose_order_key(
    compiled: Callable[[ir.Expr], Eval], domains: Domains, type_: ty.Type, span: Span
) -> Callable[[Value], Any]:
    """A sort key. Unlike `Domains.key`, it puts smaller sets first, as TLC does."""
    parts = [_choose_order_key(compiled, domains, part, span) for part in ty.component_types(type_, domains.spec)]
    match type_:
        case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            return int
        case ty.Option():
            return lambda v: [] if v is None else [parts[0](v)]
        case ty.Record() | ty.Message():
            return lambda v: [rank(field) for rank, field in zip(parts, v, strict=True)]
        case ty.Set(ty.Entry(complete=False) as entry):
            of_key, of_value = (_choose_order_key(compiled, domains, part, span) for part in (entry.key, entry.value))
            absent = compiled(default_value(entry.value, span))((), {})
            return cmp_to_key(partial(_compare_maps, of_key, of_value, absent))
        case ty.Set():
            return lambda v: (len(v), sorted(map(parts[0], v)))
        case ty.Seq():
            return lambda v: (len(v), [*map(parts[1], v)])
        case ty.Map(key):
            keys = [*map(parts[0], domains.values(key, span))]
            return lambda v: sorted(zip(keys, map(parts[1], v), strict=True))
        case ty.Bag() | ty.Queue():
            raise TypeError("a set does not contain bags or queues")
        case _:
            assert_never(type_)


def _compare_maps(
    of_key: Callable[[Value], Any], of_value: Callable[[Value], Any], absent: Value, a: Value, b: Value
) -> int:
    """The comparison of two sparse maps at the first key where they differ."""
    if a == b:
        return 0
    key = min((key for key, _ in a ^ b), key=of_key)
    return -1 if of_value(dict(a).get(key, absent)) < of_value(dict(b).get(key, absent)) else 1
