"""The reason for a false formula as reports show it, in the words of the module."""

from collections.abc import Iterable

from quorate.interpret.spans import span_place
from quorate.tla.reference.reasons import Reason
from quorate.tla.reporting.shown import to_shown
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import Order, Value
from quorate.verdict import Clause
from quorate.verdict.trace import ReadPart

_MAX_READS = 6


def reason_to_clause(reason: Reason, model: Model, *, is_of_step: bool) -> Clause:
    code, order = model.modules.one_line_text, model.order
    changes = [
        Clause(code(span), (("before", to_shown(before, order)), ("after", to_shown(after, order))))
        for span, before, after in reason.changes
    ]
    values = tuple(
        (path_text(each.variable + "'" * each.is_primed, each.keys, order), to_shown(each.value, order))
        for each in reason.reads[:_MAX_READS]
    )
    is_whole = reason.core == reason.clause
    core = [Clause(f"`{code(reason.core)}` is false", () if changes else values, span_place(reason.core))] * (
        not is_whole
    )
    witnesses = (*((name, to_shown(value, order)) for name, value in reason.witnesses), *values * is_whole)
    reads = (
        ReadPart(each.variable, tuple(to_shown(key, order) for key in each.keys), is_of_step and not each.is_primed)
        for each in reason.reads
    )
    return Clause(code(reason.clause), witnesses, span_place(reason.clause), (*changes, *core), tuple(reads))


def path_text(variable: str, keys: Iterable[Value], order: Order) -> str:
    """Write the entry of a variable, such as `log[3].term`."""
    parts = (f".{key}" if isinstance(key, str) and key.isidentifier() else f"[{order.text(key)}]" for key in keys)
    return variable + "".join(parts)
