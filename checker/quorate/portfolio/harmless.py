"""The `reachable` properties that a search can leave out without missing an error."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from quorate.language import ir
from quorate.language.analysis import Analysis
from quorate.language.history import HistoryErrors
from quorate.language.liveness import without_liveness
from quorate.language.specialise import for_instance


def harmless(spec: ir.Spec, decl: ir.InstanceDecl, names: Collection[str]) -> frozenset[str]:
    """Those among these properties that are always defined, and need no further ghost state with a possible error."""
    spec, analysis = without_liveness(spec), Analysis(spec)
    total = {p.name for p in spec.properties if p.kind == "reachable" and all(map(analysis.total, p.clauses))}
    others = tuple(p.name for p in spec.properties if p.name in names and p.name not in total)

    def stored(*more: str, errors: HistoryErrors = HistoryErrors.UNSTORED) -> set[str]:
        return {v.name for v in for_instance(spec, replace(decl, only=(*others, *more)), errors).variables}

    total.intersection_update(names)
    fallible = stored(errors=HistoryErrors.ALL) - stored() if total else set()
    return frozenset(name for name in total if not fallible or fallible.isdisjoint(stored(name)))
