"""What a formula reads and a path writes, with labels and with the kinds of messages in queues told apart.

A *move* is an update that gives the label B to a variable, or to one entry of it, while a guard of its path says that
this place has the label A. So each test of the variable or of an entry for a third label has the same result before and
after the step. Likewise, a step that only sends and receives some kinds of messages leaves the number, the order and
the `positions` of the others. So if the footprints of a formula and a path are disjoint, and the guards of the path are
true, the step does not change the value of the formula.

Without this, n labels or kinds would give n * n obligations, each about all n sets of the ranking.
"""

from collections.abc import Iterable

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.control_paths import Choose, Define, Guard, Path, Update
from quorate.language.ir import build
from quorate.language.traverse import rewrite_bottom_up, subterms

type Footprint = frozenset[str | tuple[str, int | str | None]]
"""A name stands for a read of a whole variable, and for each write. With a label or kind, it stands for a read or write
of this part. With None, it stands for each read of a part, and for a write of the whole."""

_ON_QUEUES = (ir.Read, ir.Local, ir.At, ir.WithAt, ir.MapOf, ir.If, ir.LetIn, ir.Enqueue, ir.Dequeue)
"""The forms with which steps send and receive. A crash, for example, has another one."""


def read_footprint(analysis: Analysis, exprs: Iterable[ir.Expr | None]) -> Footprint:
    tests = set[tuple[str, int | str | None]]()

    def without_test(expr: ir.Expr) -> ir.Expr:
        match expr:
            case ir.Binary("==" | "!=", place, label):
                labels: tuple[ir.Expr, ...] = (label,)
            case ir.Binary("in", place, ir.SetLiteral(labels)):
                pass
            case ir.InTransit(ir.Read(name), fields):
                tests.update(((name, None), (name, expr.kind)))
                return build.evaluate_after([*filter(None, fields)], build.boolean(True, expr.span))
            case _:
                return expr
        whole, keys = (place.operand, [place.key]) if isinstance(place, ir.At) else (place, [])
        if not isinstance(whole, ir.Read) or None in (numbers := [*map(_label_number, labels)]):
            return expr
        tests.update((whole.name, number) for number in (None, *numbers))
        return build.evaluate_after(keys, build.boolean(True, expr.span))

    others = [analysis.variables_read(rewrite_bottom_up(expr, without_test)) for expr in exprs if expr is not None]
    return frozenset(tests).union(*others)


def write_footprint(path: Path) -> Footprint:
    parts = ((u.variable, x) for u in path.updates for x in moved_labels(path, u) or _queued_kinds(path, u) or (None,))
    return frozenset((*path.writes, *parts))


def _queued_kinds(path: Path, update: Update) -> list[str]:
    """The kinds of the messages that an update of channels may send or receive; none if it may do anything else."""
    if not _has_queues(update.value.type):
        return []
    values = (update.value, *(item.value for item in path.items if isinstance(item, Define)))
    parts = [part for value in values for part in subterms(value) if _has_queues(part.type)]
    bound = (*path.parameters, *(item.binder for item in path.items if isinstance(item, Choose)))
    received = [binder.domain.kind for binder in bound if isinstance(binder.domain, ir.Heads)]
    dequeues = any(isinstance(part, ir.Dequeue) for part in parts)
    if not all(isinstance(part, _ON_QUEUES) for part in parts) or (dequeues and not received):
        return []
    return [*received, *(ty.show(part.message.type) for part in parts if isinstance(part, ir.Enqueue))]


def _has_queues(type_: ty.Type) -> bool:
    match type_:
        case ty.Map(_, entry):
            return _has_queues(entry)
        case _:
            return isinstance(type_, ty.Queue)


def moved_labels(path: Path, update: Update) -> tuple[int, int] | None:
    """The labels before and after the update; None if it is no move."""
    place: ir.Expr = ir.Read(update.variable, type=update.value.type, span=update.span)
    value = update.value
    if isinstance(value, ir.WithAt) and isinstance(value.type, ty.Map) and value.operand == place:
        place, value = build.at(place, value.key), value.value
    for guard in (part for item in path.items if isinstance(item, Guard) for part in conjuncts(item.condition)):
        if isinstance(guard, ir.Binary) and guard.operator == "==" and guard.left == place:
            old, new = _label_number(guard.right), _label_number(value)
            if old is not None and new is not None:
                return old, new
    return None


def _label_number(expr: ir.Expr) -> int | None:
    return expr.value if isinstance(expr, ir.Const) and isinstance(expr.type, ty.Enum) else None
