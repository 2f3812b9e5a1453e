"""`choose`, as a minimum."""

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.first_elements import ValueOrder
from quorate.language.ir import build
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.values import LoweredValue, bind_name, convert, with_statements

_ORDERED = (sh.FiniteShape, sh.Integer, sh.Optional, sh.Tuple, sh.Sequence)
"""The shapes whose codes are in the order of `choose`."""


def lower_choose(lower: LoweringContext, expr: ir.First) -> LoweredValue:
    """The element with the least code if codes are in the right order, or else the one that no other precedes."""
    spec, span = lower.encoding.analysis.spec, expr.span
    if not ty.component_types(expr.type, spec):
        return _least_element(lower, expr, expr.operand)
    value = lower.value(expr.operand)
    shape = value.shape
    if sh.EmptyShape() in sh.parts(shape):  # `{}` has no shape for its items
        shape = sh.join(shape, lower.encoding.least_shape(expr.operand.type))
    assert isinstance(shape, sh.Collection)
    whole = ir.Local("candidates", ir.new_uid(), type=expr.operand.type, span=span)
    let, lower.names[whole.uid] = bind_name(convert(value, shape), whole.name)
    if not sh.is_wide(shape.item) and all(isinstance(part, _ORDERED) for part in sh.parts(shape.item)):
        return with_statements(let, _least_element(lower, expr, whole))
    own, rival = (ir.Binder(name, expr.type, whole, span) for name in ("candidate", "rival"))
    beaten = build.quantified(
        "exists", [rival], ValueOrder(spec, span).precedes_formula(build.use(rival), build.use(own))
    )
    key = ir.Const(0, type=ty.Int(), span=span)
    return with_statements(let, lower.value(ir.Extreme("min", own, build.not_(beaten), key, type=expr.type, span=span)))


def _least_element(lower: LoweringContext, expr: ir.First, whole: ir.Expr) -> LoweredValue:
    each = ir.Binder("candidate", expr.type, whole, expr.span)
    return lower.value(ir.Extreme("min", each, None, build.use(each), type=expr.type, span=expr.span))
