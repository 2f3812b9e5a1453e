"""The agenda of an instance or a proof: all that must be decided. It does not depend on an engine."""

from collections.abc import Iterable, Iterator

from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language.passes.history import HistoryErrors
from quorate.language.passes.lies import has_equal_lies_bound
from quorate.language.passes.pipelines import prepare_for_instance, prepare_for_safety
from quorate.search.reporting.expectations import expect_line_text
from quorate.verdict import PropertyResult, Status
from quorate.verdict.agenda import NO_DEADLOCK, NO_ERRORS, REPEATED_LIES, WHOLE_PROOF, Item, Topic, expect_line


def instance_agenda(spec: ir.Spec, decl: ir.InstanceDecl, *, deadlock: bool = True) -> tuple[Item, ...]:
    """Return the items of an instance, in the order of a report. `deadlock` is false if an option allows deadlocks."""
    return (
        *checked_claims(spec, decl, deadlock=deadlock),
        *[NO_ERRORS] * (not decl.allow_unchecked_errors),
        *[REPEATED_LIES] * _has_lie_bound(spec, decl),
        *(expect_line(expect_line_text(line), span_place(line.span)) for line in decl.expected),
    )


def checked_claims(spec: ir.Spec, decl: ir.InstanceDecl, *, deadlock: bool) -> tuple[Item, ...]:
    """Return the items for the properties of an instance, and for freedom from deadlock."""
    safety = (p for p in spec.properties if p.kind not in ("assume", "terminal"))
    claims = (
        *property_items(safety),
        *[NO_DEADLOCK] * (deadlock and not decl.allow_deadlock),
        *property_items(spec.liveness),
    )
    return tuple(item for item in claims if decl.only is None or item.name in decl.only)


def open_results(spec: ir.Spec, decl: ir.InstanceDecl, *, deadlock: bool) -> tuple[PropertyResult, ...]:
    """Return the properties on the agenda of an instance, all undecided."""
    kinds = {claim.name: claim.kind for claim in spec.claims}
    return tuple(
        PropertyResult(item.name, "deadlock" if item == NO_DEADLOCK else kinds[item.name], Status.UNKNOWN, item.place)
        for item in checked_claims(spec, decl, deadlock=deadlock)
    )


def _has_lie_bound(spec: ir.Spec, decl: ir.InstanceDecl) -> bool:
    """Return whether a search for some item would have the bound `EQUAL_LIES`."""
    errors = HistoryErrors.UNSTORED if decl.allow_unchecked_errors else HistoryErrors.ALL
    has_lies = any(action.kind == "lie" for action in spec.actions)
    return has_lies and any(
        has_equal_lies_bound(prepare(spec, decl, errors)) for prepare in (prepare_for_safety, prepare_for_instance)
    )


def proof_agenda(spec: ir.Spec) -> tuple[Item, ...]:
    return *property_items(spec.provable_claims), WHOLE_PROOF


def property_items(claims: Iterable[ir.Property | ir.Liveness]) -> Iterator[Item]:
    return (Item(Topic.PROPERTY, claim.name, span_place(claim.span)) for claim in claims)
