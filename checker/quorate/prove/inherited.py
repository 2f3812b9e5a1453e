"""The invariants that a spec inherits through its refinements: they are proved in the abstract specs."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from quorate.language import ir
from quorate.language.liveness import without_liveness
from quorate.language.load import abstract_of
from quorate.language.refinement.names import within_refinement
from quorate.prove.transitions import Untranslatable
from quorate.support.frozen import frozen
from quorate.verdict import Status, Verdict


@frozen
class Inherited:
    """The names here of the invariants that are `proved` in their abstract spec, and notes about the others."""

    proved: frozenset[str] = frozenset()
    notes: tuple[str, ...] = ()


def inherited(spec: ir.Spec, prove: Callable[[ir.Spec], Verdict]) -> Inherited:
    """The result of proving the abstract specs. An invariant that fails there needs a proof like any other."""
    proved: set[str] = set()
    notes: list[str] = []
    invariants = {p.name for p in spec.properties}
    for refinement in spec.refinements:
        wanted = [name for name in refinement.inherited if within_refinement(refinement.name, name) in invariants]
        if not wanted:
            continue
        abstract = replace(without_liveness(abstract_of(spec, refinement)), instances=())
        try:
            holding = {p.name for p in prove(abstract).properties if p.status is Status.HOLDS}
        except Untranslatable:
            holding = set()
        proved |= {within_refinement(refinement.name, name) for name in wanted if name in holding}
        if lacking := [name for name in wanted if name not in holding]:
            file = refinement.abstract.name
            notes.append(f"`quorate prove {file}` does not prove {', '.join(lacking)}, so this proof cannot rely on it")
    return Inherited(frozenset(proved), tuple(notes))
