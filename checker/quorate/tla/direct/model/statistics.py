"""The uses of `TLCGet("stats")` and `TLCGet("config")` that are allowed. TLC's records have more fields than ours."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.tla.direct.model.effects import has_consequence
from quorate.tla.effects.operators import Effect
from quorate.tla.errors import Unsupported, UntranslatedEffect, UntranslatedLevel
from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.values import PRINTING


def refuse_whole_records(formulas: Iterable[Expr]) -> None:
    """Raise Unsupported unless the formulas only select fields of these records, or print them."""
    todo, seen = [*formulas], set[Expr]()
    while todo:
        if (e := todo.pop()) in seen:
            continue
        seen.add(e)
        if e.op is Op.UNSUPPORTED and not isinstance(e.data, UntranslatedEffect | UntranslatedLevel):
            raise Unsupported(e.data.message, e.span, "write it in another way")  # it can hide such a use
        definition = e.data if isinstance(e.data, Definition) else None
        is_print = e.op is Op.CALL and definition and definition.span is None and definition.name in PRINTING
        operands = e.args[1:] if is_print and not any(map(has_consequence, walk_reachable([e.args[0]]))) else e.args
        for operand in operands[1:] if e.op is Op.APPLY else operands:
            if _is_record(operand):
                message = "only a field of this record is supported, because TLC's has other fields"
                raise Unsupported(message, operand.span, 'select one, as in `TLCGet("stats").diameter`')
        todo += (*operands, definition.body) if definition else operands


def _is_record(e: Expr) -> bool:
    """Whether it is one of the two calls, or a name for it."""
    seen = set[Definition]()
    while isinstance(e.data, Definition) and e.data not in seen:
        seen.add(e.data)
        e = e.data.body
    is_get = isinstance(e.data, UntranslatedEffect) and e.data.effect is Effect.GET
    return is_get and e.args[0].op is Op.LITERAL and e.args[0].data in ("stats", "config")
