"""The error for a construct that cannot be exported."""

from quorate.source import Diagnostic, Span, SpecError


def export_error(what: str, span: Span | None, hint: str | None = None) -> SpecError:
    """The error (Q0751) for a part of a spec that has no translation. `what` is its subject."""
    return SpecError([Diagnostic("Q0751", f"{what} cannot be exported to TLA+", span, hint)])
