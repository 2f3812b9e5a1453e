"""The loops in which the order of elements can decide whether a step is cut off or has an undefined operation.

A loop ends at the first element that fails. If one element passes the end of an order and another is undefined, a state
has an error that its renaming does not have, so the two are not symmetric.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import cast

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import Analysis
from quorate.language.endless import reached
from quorate.language.traverse import children
from quorate.source import Span


def ordered_failures(analysis: Analysis) -> dict[str, Span]:
    """The sorts whose names decide the order of such a loop in a step, each with the first of these loops."""
    spec, found = analysis.spec, dict[str, Span]()
    for loop in reached(spec, tuple((action.parameters, action.body) for action in spec.actions)):
        match loop:
            case ir.Quantified(binders=binders) | ir.SetOf(binders=binders):
                pass
            case ir.MapOf(binder=first) | ir.Extreme(binder=first) | ir.Closure(binder=first):
                binders = (first,)
            case ir.Fold(binders=(first, _)):
                binders = (first,)
            case _:
                continue
        sorts = [sort for binder in binders for sort in _sorts(spec, binder.type)]
        repeated = tuple(child for child in children(loop) if child is not binders[0].domain) if sorts else ()
        parts = [*reached(spec, repeated)]
        if any(map(_may_be_cut, parts)) and any(_may_be_undefined(analysis, part) for part in parts):
            found = dict.fromkeys(sorts, loop.span) | found
    return found


def _sorts(spec: ir.Spec, type_: ty.Type) -> Iterator[str]:
    match type_:
        case ty.Sort(name):
            yield name
        case ty.Quorum(name):
            yield from _sorts(spec, next(quorum.of for quorum in spec.quorums if quorum.name == name))
        case _:
            for part in ty.component_types(type_, spec):
                yield from _sorts(spec, part)


def _may_be_cut(part: object) -> bool:
    match part:
        case ir.Next():
            return True
        case ir.Append(type=ty.Seq(ty.Order())) | ir.Concat(type=ty.Seq(ty.Order())):
            return True
        case ir.SeqLiteral(items=items, type=ty.Seq(ty.Order())):
            return bool(items)
        case _:
            return False


def _may_be_undefined(analysis: Analysis, part: object) -> bool:
    if not isinstance(part, ir.Node) or isinstance(part, ir.Call) or _may_be_cut(part):
        return False
    return not analysis.total_root(cast(ir.Expr, part))
