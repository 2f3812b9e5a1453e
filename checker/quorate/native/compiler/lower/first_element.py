"""`choose`, as a minimum."""

from __future__ import annotations

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.first_elements import ValueOrder
from quorate.language.ir import build
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import Lowering
from quorate.native.compiler.lower.values import Lowered, after, convert, named

_ORDERED = (sh.Finite, sh.Integer, sh.Optional, sh.Tuple, sh.Sequence)
"""The shapes whose codes are in the order of `choose`."""


def first(lower: Lowering, expr: ir.First) -> Lowered:
    """The element with the least code if codes are in the right order, or else the one that no other precedes."""
    spec, span = lower.encoding.analysis.spec, expr.span
    if not ty.component_types(expr.type, spec):
        return _least(lower, expr, expr.operand)
    value = lower.value(expr.operand)
    shape = value.shape
    if sh.Nothing() in sh.parts(shape):  # `{}` has no shape for its items
        shape = sh.join(shape, lower.encoding.least_shape(expr.operand.type))
    assert isinstance(shape, sh.Collection)
    whole = ir.Local("candidates", ir.new_uid(), type=expr.operand.type, span=span)
    let, lower.names[whole.uid] = named(convert(value, shape), whole.name)
    if not sh.is_wide(shape.item) and all(isinstance(part, _ORDERED) for part in sh.parts(shape.item)):
        return after(let, _least(lower, expr, whole))
    own, rival = (ir.Binder(name, expr.type, whole, span) for name in ("candidate", "rival"))
    beaten = build.quantified(
        "exists", [rival], ValueOrder(spec, span).precedes_formula(build.use(rival), build.use(own))
    )
    key = ir.Const(0, type=ty.Int(), span=span)
    return after(let, lower.value(ir.Extreme("min", own, build.not_(beaten), key, type=expr.type, span=span)))


def _least(lower: Lowering, expr: ir.First, whole: ir.Expr) -> Lowered:
    each = ir.Binder("candidate", expr.type, whole, expr.span)
    return lower.value(ir.Extreme("min", each, None, build.use(each), type=expr.type, span=expr.span))
