"""An `EXCEPT` whose key is outside of the domain, so that it changes nothing."""

from collections.abc import Iterable, Iterator, Sequence

from quorate.source import Diagnostic, Severity, Span, did_you_mean
from quorate.tla.errors import Refusal
from quorate.tla.mistakes.flow import Flow, TooComplex, Update
from quorate.tla.mistakes.shapes import Origin, Part, Shape, all_entries, join_all
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.model import Behaviour
from quorate.tla.values.forms import Order

_MAX_NAMED = 8
_ADD_KEY = "`EXCEPT` never adds a key; correct it, test it with `\\in DOMAIN`, or add it with `(key :> value) @@ f`"


def find_idle_updates(behaviour: Behaviour, formulas: Sequence[Closure], order: Order) -> Iterator[Diagnostic]:
    """Yield a warning for each key that is never in the domain. A search can confirm Q1150 as an error."""
    try:
        for flow in Flow(), Flow(constants=ConstantEvaluator(order)):  # the first is quicker
            flow.follow(behaviour)
            for formula in formulas:
                flow.shape_of(formula)
            if not flow.misses:
                return
    except TooComplex, Refusal, RecursionError:
        return
    hits = {_identify(update) for update in flow.hits}
    misses: dict[tuple[Span | None, str | None], list[Update]] = {}
    for update in flow.misses:
        misses.setdefault(_identify(update), []).append(update)
    for (span, field), updates in misses.items():
        if span is None or (span, field) in hits:
            continue
        function = join_all(update.function for update in updates)
        is_mistake = _has_fixed_fields(function) or field in function.part(Part.ENTRIES).fields
        if field is not None and is_mistake:
            yield _describe_missing_field(field, function, span)
        else:
            message = "this key is never in the domain, so the `EXCEPT` changes nothing"
            yield Diagnostic("Q1151", message, span, _ADD_KEY, severity=Severity.WARNING)


def describe_missed_keys(places: Iterable[Span | None], known: Iterable[Diagnostic]) -> Iterator[Diagnostic]:
    """Yield a warning for each `EXCEPT` at which an evaluator has missed a key, unless it has a `known` one."""
    keys = [each.span for each in known if each.span and each.code in ("Q1150", "Q1151")]
    message = "a key of this `EXCEPT` is outside of the domain in some state, so it changes nothing there"
    for span in dict.fromkeys(places):
        if span and not any(_is_within(key, span) for key in keys):
            yield Diagnostic("Q1151", message, span, _ADD_KEY, severity=Severity.WARNING)


def _is_within(inner: Span, outer: Span) -> bool:
    start, end = (outer.line, outer.column), (outer.end_line, outer.end_column)
    return inner.source.name == outer.source.name and start <= (inner.line, inner.column) < end


def _identify(update: Update) -> tuple[Span | None, str | None]:
    """Return the place of the key, and its text if it is a string that the module writes there or passes there."""
    field = update.key.only_atom if update.key.origin == Origin() else None
    return update.expr.span and update.expr.args[1].span, field if isinstance(field, str) else None


def _has_fixed_fields(function: Shape) -> bool:
    """Whether other constants cannot give it another field, as they can if its domain is a set of strings or empty."""
    keys = function.part(Part.KEYS)
    return not keys.has_strings and bool(function.fields or not keys.is_nothing)


def _describe_missing_field(field: str, function: Shape, span: Span) -> Diagnostic:
    fields = function.fields
    kind = "record" if fields else "function"
    message = f"this {kind} never has the field `{field}`, so the `EXCEPT` changes nothing"
    named = ", ".join(f"`{name}`" for name in fields[:_MAX_NAMED]) + ", …" * (len(fields) > _MAX_NAMED)
    if owners := [name for name in fields if field in function.part(name).fields]:
        hint = f"name the field that has it, as in `!.{owners[0]}.{field}`"
    elif not fields and field in all_entries(function).fields:
        hint = f"name the entry that has it, as in `![key].{field}`"
    else:
        choice = f"use one of {named}, or give" if fields else "correct the key, or give"
        hint = did_you_mean(field, fields) or f"{choice} it this field where it is made"
    return Diagnostic("Q1150", message, span, hint, severity=Severity.WARNING)
