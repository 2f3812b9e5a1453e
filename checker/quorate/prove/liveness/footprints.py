"""What a formula reads and a path writes, with the labels of a program counter told apart.

A *move* is an update that gives the label B to a variable, or to one entry of it, while a guard of its path says that
this place has the label A. So each test of the variable or of an entry for a third label has the same result before and
after the step. If the footprints of a formula and a path are disjoint, and the guards of the path are true, the step
does not change the value of the formula.

Otherwise, n labels would give n * n obligations, each about all n sets of the ranking.
"""

from collections.abc import Iterable

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.control_paths import Guard, Path, Update
from quorate.language.ir import build
from quorate.language.traverse import rewrite_bottom_up

type Footprint = frozenset[str | tuple[str, int | None]]
"""A name stands for a read that is no test, and for each write. With a label, it stands for a test for this label, and
for a move from or to it. With None, it stands for each test, and for a write that is no move."""


def read_footprint(analysis: Analysis, exprs: Iterable[ir.Expr | None]) -> Footprint:
    tests = set[tuple[str, int | None]]()

    def without_test(expr: ir.Expr) -> ir.Expr:
        match expr:
            case ir.Binary("==" | "!=", place, label):
                labels: tuple[ir.Expr, ...] = (label,)
            case ir.Binary("in", place, ir.SetLiteral(labels)):
                pass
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
    labels = ((u.variable, label) for u in path.updates for label in moved_labels(path, u) or (None,))
    return frozenset((*path.writes, *labels))


def moved_labels(path: Path, update: Update) -> tuple[int, int] | None:
    """The labels before and after the update; None if it is no move."""
    place: ir.Expr = ir.Read(update.variable, type=update.value.type, span=update.span)
    value = update.value
    if isinstance(value, ir.WithAt) and value.operand == place:
        place, value = build.at(place, value.key), value.value
    for guard in (part for item in path.items if isinstance(item, Guard) for part in conjuncts(item.condition)):
        if isinstance(guard, ir.Binary) and guard.operator == "==" and guard.left == place:
            old, new = _label_number(guard.right), _label_number(value)
            if old is not None and new is not None:
                return old, new
    return None


def _label_number(expr: ir.Expr) -> int | None:
    return expr.value if isinstance(expr, ir.Const) and isinstance(expr.type, ty.Enum) else None
