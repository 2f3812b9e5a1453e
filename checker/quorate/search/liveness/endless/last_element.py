"""Whether the formulas of a spec may test for the last element of an order."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.counters import is_empty
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import binders, children, free, reached
from quorate.search.liveness.longer.start import Start


def ranges_over(spec: ir.Spec, root: object, order: str) -> bool:
    """Whether a formula in a part of the spec is about all elements of an order."""
    return any(_over_all(Start(spec, [order]), root, has_open_sets=False))


def _over_all(start: Start, root: object, *, has_open_sets: bool) -> Iterator[ir.Expr]:
    for part in reached(start.spec, root):
        if isinstance(part, ir.Expr):
            whole = (each for each in binders(part) if has_open_sets or each.domain is None)
            if any(start.has_elements(each.type) for each in whole):
                yield part


def asks_for_the_last(start: Start, root: object) -> bool:
    """Whether a `max`, or a quantifier within another one, ranges over all elements and is not bounded from above.

    If a set is built like this, or a map with an entry for each element, then any collection may have all elements. So
    may a quantifier over it, and a comparison of two.
    """

    def is_open(expr: ir.Expr) -> bool:
        names = [each for each in binders(expr) if start.has_elements(each.type)]
        whole = (each for each in names if has_open_sets or each.domain is None)
        return not all(any(limits(*test, each.uid, names) for test in _tests(expr)) for each in whole)

    def limits(test: ir.Expr, value: bool, uid: int, names: list[ir.Binder]) -> bool:
        """Whether the test has this value only up to some element for the name."""
        match test, value:
            case _ if not has_open_sets and _needs_an_entry(start.spec, test, value, uid):
                return True
            case ir.Call() as call, _:
                return limits(Analysis(start.spec).unfolded(call), value, uid, names)
            case ir.Not(operand), _:
                return limits(operand, not value, uid, names)
            case (ir.And(), True) | (ir.Or(), False):
                return any(limits(each, value, uid, names) for each in children(test))
            case (ir.Quantified("exists", inner), True) | (ir.Quantified("forall", inner), False):
                return any(limits(*each, uid, [*names, *inner]) for each in _tests(test))
            case ir.Binary("=>", left, right), False:
                return limits(left, True, uid, names) or limits(right, False, uid, names)
            case (
                (ir.Binary("<" | "<=" | "==", low, high) | ir.Binary(">" | ">=", high, low), True)
                | (ir.Binary(">" | ">=" | "!=", low, high) | ir.Binary("<" | "<=", high, low), False)
            ):  # fmt: skip
                return _is_name(low, uid) and not any(each.uid in free(high) for each in names)
            case ir.Binary("in", member, ir.Read() | ir.At(ir.Read())), True:
                return not has_open_sets and _is_name(member, uid)
            case ir.SentMatch(_, fields), True:
                return not has_open_sets and any(_is_name(each, uid) for each in fields)
            case _:
                return False

    def is_infinite(expr: ir.Expr) -> bool:
        match expr:
            case ir.MapOf(name, ir.If(test, new, ir.At())):  # an update of some entries
                return not _is_blank(new) and not limits(test, True, name.uid, [name])
            case ir.MapOf():
                return not _is_blank(expr)
            case _:
                return isinstance(expr, ir.SetOf) and is_open(expr)

    def compares_collections(expr: ir.Expr) -> bool:
        pairs = (part for part in reached(start.spec, expr) if isinstance(part, ir.Binary) and part.type == ty.Bool())
        return any(start.is_table(each.left.type) for each in pairs)

    has_open_sets = False
    has_open_sets = any(map(is_infinite, _over_all(start, root, has_open_sets=False)))
    return any(
        (isinstance(outer, ir.Extreme) and outer.kind == "max" and is_open(outer))
        or (has_open_sets and is_open(outer) and compares_collections(outer))
        or any(map(is_open, _over_all(start, children(outer), has_open_sets=has_open_sets)))
        for outer in _over_all(start, root, has_open_sets=has_open_sets)
    )


def _needs_an_entry(spec: ir.Spec, test: ir.Expr, value: bool, uid: int) -> bool:
    """Whether the test has this value only if a step has filled the entry for the name in a map that starts blank."""
    match test, value:
        case (
            (ir.Binary("!=", entry, ir.NoneValue()) | ir.Binary("==", entry, ir.Lift()), True)
            | (ir.Binary("==", entry, ir.NoneValue()) | ir.Binary("!=", entry, ir.Lift()), False)
            | (ir.Binary("in", _, entry) | (ir.At() as entry), True)
        ):  # fmt: skip
            has_name = False
            while isinstance(entry, ir.At):
                has_name |= _is_name(entry.key, uid)
                entry = entry.operand
            own = (v.initial for v in spec.variables if isinstance(entry, ir.Read) and v.name == entry.name)
            return has_name and any(map(_is_blank, own))
        case _:
            return False


def _is_blank(value: ir.Expr | None) -> bool:
    if isinstance(value, ir.MapOf):
        return _is_blank(value.body)
    return is_empty(value) or isinstance(value, ir.NoneValue) or (isinstance(value, ir.Const) and value.value is False)


def _is_name(expr: ir.Expr | None, uid: int) -> bool:
    return _is_name(expr.operand, uid) if isinstance(expr, ir.Lift) else isinstance(expr, ir.Local) and expr.uid == uid


def _tests(expr: ir.Expr) -> Iterator[tuple[ir.Expr, bool]]:
    """The formulas that decide whether a choice of the names matters, each with the value for which it does."""
    if isinstance(expr, ir.Quantified):
        yield expr.body, expr.kind == "exists"
    if isinstance(expr, ir.Quantified | ir.SetOf | ir.Extreme | ir.Fold) and expr.where is not None:
        yield expr.where, True
