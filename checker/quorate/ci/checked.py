"""The verdict of a job with the warnings of its search, and their entry in the cache."""

from collections.abc import Collection
from typing import Any

from quorate.report.formats.cache import VerdictCache, is_final
from quorate.report.formats.json import verdict_from_json, verdict_to_json
from quorate.source import Diagnostic, Severity, Source, Span
from quorate.support.frozen import frozen
from quorate.verdict import Verdict


@frozen
class JobVerdict:
    """The verdict of a job, with the warnings of its search.

    Only a module has `warnings` here. Those of a spec are known before its jobs run.
    """

    verdict: Verdict
    warnings: tuple[Diagnostic, ...] = ()

    @staticmethod
    def from_cache(cache: VerdictCache, key: str) -> JobVerdict | None:
        if (data := cache.read(key)) is None:
            return None
        warnings = tuple(_warning_from_json(*fields) for fields in data.pop("warnings", ()))
        return JobVerdict(verdict_from_json(data), warnings)

    def store_if_final(self, cache: VerdictCache, key: str, baseline: Collection[str]) -> None:
        """Store this in the cache if the verdict is final. `baseline` names the known violations."""
        if is_final(self.verdict, baseline):
            warnings = {"warnings": [*map(_warning_to_json, self.warnings)]} if self.warnings else {}
            cache.write(key, verdict_to_json(self.verdict) | warnings)


def _warning_to_json(warning: Diagnostic) -> list[Any]:
    span = warning.span
    place = span and [
        span.source.name,
        span.source.line(span.line),
        span.line,
        span.column,
        span.end_line,
        span.end_column,
    ]
    return [warning.code, warning.message, warning.hint, place]


def _warning_from_json(code: str, message: str, hint: str | None, place: list[Any] | None) -> Diagnostic:
    span = None
    if place is not None:
        name, text, line, *rest = place
        span = Span(Source(name, "\n" * (line - 1) + text), line, *rest)
    return Diagnostic(code, message, span, hint, severity=Severity.WARNING)
