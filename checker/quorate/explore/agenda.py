"""The agenda of an instance or a proof: all that must be decided. It does not depend on an engine."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from quorate.explore.reporting.expectations import as_written
from quorate.interpret.replay import place
from quorate.language import ir
from quorate.verdict.agenda import NO_DEADLOCK, NO_ERRORS, WHOLE_PROOF, Item, Topic, expect_line


def instance_agenda(spec: ir.Spec, decl: ir.InstanceDecl, *, deadlock: bool = True) -> tuple[Item, ...]:
    """The items of an instance, in the order of a report. Without `deadlock`, an option allows deadlocks."""
    safety = (p for p in spec.properties if p.kind not in ("assume", "terminal"))
    claims = (*_items(safety), *[NO_DEADLOCK] * (deadlock and not decl.allow_deadlock), *_items(spec.liveness))
    return (
        *(item for item in claims if decl.only is None or item.name in decl.only),
        *[NO_ERRORS] * (not decl.allow_unchecked_errors),
        *(expect_line(as_written(each), place(each.span)) for each in decl.expected),
    )


def proof_agenda(spec: ir.Spec) -> tuple[Item, ...]:
    return *_items(spec.provable), WHOLE_PROOF


def _items(claims: Iterable[ir.Property | ir.Liveness]) -> Iterator[Item]:
    return (Item(Topic.PROPERTY, claim.name, place(claim.span)) for claim in claims)
