"""The elements of a `for`: the value that has those not yet visited, and the statements that take the next one."""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import default_value
from quorate.language.elaborate.context import Scope
from quorate.language.elaborate.formulas.binders import bind_iteration, binder_use
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.operators import as_set
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Elements:
    """`start` evaluates the domain into `rest`. `take` binds the name of the loop in `scope`, and shortens `rest`."""

    rest: ir.Binder
    start: ir.Let
    take: tuple[ir.Statement, ...]
    is_exhausted: ir.Expr
    may_be_empty: bool
    scope: Scope


def elaborate_elements(ex: Expressions, binding: s.Binding, scope: Scope) -> Elements:
    """A sequence and a range have their own order. The elements of a set are picked, in any order."""
    names, span = bind_iteration(ex, (binding,), scope), binding.span
    (written,) = names.written
    if written.domain is None:
        each = replace(written, uid=ir.new_uid())
        domain: ir.Expr = ir.SetOf((each,), None, binder_use(each, span), type=t.Set(written.type), span=span)
    else:
        domain = written.domain if isinstance(written.domain.type, t.Seq) else as_set(ex, written.domain)
    rest = ir.Binder(f"{written.name}_rest", domain.type, None, span)
    left, element = build.use(rest), replace(written, domain=None, type=read_type(written.type))
    first: ir.Statement
    if isinstance(domain.type, t.Seq):
        first = ir.Let(element, ir.At(left, _first_position(domain.type, span), type=element.type, span=span), span)
        shorter: ir.Expr = ir.Suffix(left, ir.Const(2, type=t.Int(), span=span), type=left.type, span=span)
    else:
        assert isinstance(domain.type, t.Set)
        is_range = isinstance(binding.domain, s.RangeType | s.RangeSet)
        if is_range or (written.domain is None and isinstance(written.type, t.Range)):
            one = replace(written, domain=left, uid=ir.new_uid())
            least = ir.Extreme("min", one, None, binder_use(one, span), type=element.type, span=span)
            first = ir.Let(element, least, span)
        else:
            first = ir.Pick(replace(written, domain=left), None, span)
        shorter = build.set_operation("minus", left, build.set_of(domain.type, [binder_use(element, span)], span))
    is_exhausted = build.compare(left, "==", default_value(left.type, span))
    take = first, ir.Let(rest, shorter, span)
    return Elements(rest, ir.Let(rest, domain, span), take, is_exhausted, may_be_empty(written), names.scope)


def _first_position(sequence: t.Seq, span: Span) -> ir.Expr:
    if isinstance(sequence.index, t.Order):
        return ir.Next(ir.Const(0, type=sequence.index, span=span), type=sequence.index, span=span)
    return ir.Const(1, type=t.Int(), span=span)


def may_be_empty(binder: ir.Binder) -> bool:
    match binder.domain, binder.type:
        case (None, t.Sort() | t.Order() | t.Enum() | t.Bool()) | (ir.SetLiteral((_, *_)) | ir.SeqLiteral((_, *_)), _):
            return False
        case None, t.Range(ir.Const(low), ir.Const(high)):
            return low > high
        case _:
            return True
