"""The rejected events of a trace, grouped by kind: the same action, with the same guard or the same fields."""

from collections.abc import Iterable
from dataclasses import replace

from quorate.verdict import Deviation

_MAX_LISTED = 5


def group_deviations(deviations: Iterable[Deviation]) -> tuple[Deviation, ...]:
    """One deviation of each kind, in the order of their first events."""
    found: dict[tuple[str, str, str], Deviation] = {}
    for new in deviations:
        old = found.setdefault(kind := (new.action, new.cause, new.doubt), new)
        if old is not new:
            found[kind] = replace(
                old,
                count=old.count + new.count,
                lines=(*old.lines, *new.lines)[:_MAX_LISTED],
                code=tuple(dict.fromkeys((*old.code, *new.code)))[:_MAX_LISTED],
            )
    return tuple(found.values())
