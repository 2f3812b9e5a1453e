"""Finds the entries of a map file that name a part of an event, but do not apply to it."""

from collections.abc import Iterator
from contextlib import suppress

from quorate.conform.read.events import Event, Json
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.stepping.trace_values import InvalidValue, split_place

_Names = tuple[str, ...]


def require_translated(event: Event, renaming: NameMap) -> None:
    """Raise SpecError (Q1033) if only a table of `values` that does not apply has a value of the original event."""
    for names, own, logged in _leaves(event) if renaming.values else ():
        text = str(logged).lower() if isinstance(logged, bool) else str(logged)
        tables = {name.rpartition(".")[2]: name for name, table in renaming.values.items() if text in table}
        if own not in tables and (table := next((tables[name] for name in names if name in tables), None)):
            message = f"`values.{table}` in the map file does not apply to `{text}` in `{'.'.join(names)}`"
            raise event.where.error("Q1033", message, f"add this entry to `values.{own}`")


def doubt_about_unlogged(event: Event, renaming: NameMap) -> str:
    """Return a sentence if a renamed event still has a name of `unlogged`, and else nothing."""
    unlogged = {name.rpartition(".")[2] for name in renaming.unlogged}
    for names, _, _ in _leaves(event) if unlogged else ():
        for name in (each for each in names if each in unlogged):
            return f"`unlogged` applies only to whole variables, so `{name}` in line {event.where.line} was compared"
    return ""


def _leaves(event: Event) -> Iterator[tuple[_Names, str, Json]]:
    """Yield each innermost value after the names that lead to it, and the one whose table of `values` applies."""
    for place, logged in (*event.args.items(), *event.set.items(), *event.present.items()):
        with suppress(InvalidValue):
            names = tuple(each.strip('.[]" ') for each in split_place(place))
            yield from _leaves_within(names, names[0], logged)


def _leaves_within(names: _Names, own: str, logged: Json) -> Iterator[tuple[_Names, str, Json]]:
    if logged and isinstance(logged, dict):
        for name, item in logged.items():
            yield from _leaves_within((*names, name), name, item)
    elif logged and isinstance(logged, list):
        for item in logged:
            yield from _leaves_within(names, own, item)
    else:
        yield names, own, logged
