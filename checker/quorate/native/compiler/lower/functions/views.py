"""The layout of the view of a state, and the C function that computes it; see "Views" in model.h."""

from dataclasses import replace

from quorate.language.passes.views import AppliedView
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.encoding import MAX_STATE_BYTES, VALUATION_FIELD, Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.values import THE_WORKER, LoweredValue, evaluate_for_errors, put
from quorate.native.compiler.state_packing import Layout, lay_out
from quorate.support.frozen import frozen


@frozen
class CompiledView:
    """`layout` has the parts of `Problem.view_of` in their order, from the word `first_word` of a state on."""

    layout: Layout
    first_word: int
    function: c.Function


def compile_view(encoding: Encoding, view: AppliedView) -> CompiledView:
    """The view, in the words after the variables. Raises Unsupported."""
    state, out, undefined = c.Name("s", c.STATE), c.Name("out", c.IMAGE), (c.Leave(),)
    lower = ExpressionLowering(encoding, Escape(undefined, lambda bound: undefined), state)
    names = [encoding.instance.spec.variables[i].name for i in view.visible]
    parts = {name: encoding.read(name, state) for name in names}
    parts |= {f"value {i}": lower.value(value) for i, value in enumerate(view.values)}
    if VALUATION_FIELD in encoding.layout.field_by_name:
        parts[VALUATION_FIELD] = encoding.read(VALUATION_FIELD, state)
    first, own = encoding.layout.state_words, lay_out((name, part.shape) for name, part in parts.items())
    fields = tuple(replace(field, at=field.at + 64 * first) for field in own.fields)
    layout = Layout(fields, min_bytes=8 * (first + own.state_bytes // 8 + 1))  # the last bit stays free
    if layout.state_bytes > MAX_STATE_BYTES:
        raise UnsupportedError(f"a state and its view need more than {MAX_STATE_BYTES >> 10} KiB")
    puts = (statement for field in fields for statement in _put(out, field.at, parts[field.name]))
    body = (c.Attempt((*puts, c.Return(c.TRUE))), c.Return(c.FALSE))
    return CompiledView(layout, first, c.Function("view_of", "bool", (THE_WORKER, state, out), body))


def _put(out: c.Name, at: int, value: LoweredValue) -> c.Body:
    """The statements that store a value. One that needs no bits can still be undefined."""
    return (put(out, at, value),) if sh.bits(value.shape) else evaluate_for_errors(value.term)
