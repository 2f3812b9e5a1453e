"""A search for lemmas as the commands and the API offer it: formulas go in and come out as text."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.infer.repair import repair
from quorate.infer.results import Repair, RepairOptions, RepairProgress
from quorate.infer.text.formulas import INDENT, clause_texts
from quorate.interpret.replay import place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.transit import stores
from quorate.language.load import expressions_about, reload
from quorate.prove.prove import for_every_size
from quorate.prove.solver.discharge import ProofOptions
from quorate.search.agenda import proof_agenda
from quorate.source import SpecError
from quorate.verdict import Assurance, ProofGraph, PropertyResult, Status, Verdict, cut_text
from quorate.verdict.repair import ProofRepair, TextChange


def find_lemmas(
    spec: ir.Spec,
    options: ProofOptions,
    total: float | None,
    candidates: Sequence[str] = (),
    progress: Callable[[RepairProgress], None] = lambda _: None,
    *,
    hunt: bool = False,
) -> ProofRepair:
    """Search for at most `total` seconds, starting from the `candidates` of an earlier search.

    An interrupt ends the search with what it has found. For `hunt`, see `RepairOptions`. Raises SpecError like `prove`.
    """
    known, in_transit = _formulas(spec, candidates)
    found = repair(spec, RepairOptions(replace(options, in_transit=in_transit), total, known, hunt), progress)
    result = ProofRepair(
        _with_false(_as_it_is(spec, found), found.false),
        spec.source.text,
        candidates=tuple(dict.fromkeys(clause_texts(spec, found.unproved))),
        stuck=found.stuck,
        last_obligation=found.last_obligation,
        counterexamples=found.counterexamples,
        seconds=found.seconds,
        invariants=tuple(each.text for each in spec.source.invariants),
    )
    if (change := found.patch) is None:
        return result
    return replace(
        result,
        text=change.text,
        repaired=replace(found.verdict, cut=found.cut),
        edits=tuple(
            TextChange(e.span.line, e.span.column, e.span.end_line, e.span.end_column, e.text) for e in change.edits
        ),
        lemmas=change.lemmas,
        proofs=change.proofs,
        new_proofs=change.new_proofs,
        dropped=change.dropped,
    )


def _formulas(spec: ir.Spec, texts: Sequence[str]) -> tuple[tuple[ir.Expr, ...], bool]:
    """The formulas as a proof sees them, and whether it has messages in transit. Unfit texts are left out."""
    if not texts:
        return (), False
    read, lines = expressions_about(spec, {}), list[str]()
    for text in texts:
        with suppress(SpecError):
            read(line := " ".join(text.split()), ty.Bool())
            lines.append(f"{INDENT}{line}\n")
    name = "Candidates" + "_" * max(len(p.name) for p in (spec, *spec.claims))
    with suppress(SpecError, StopIteration):
        whole = for_every_size(reload(spec, "declared", f"{spec.source.text}\nlemma {name}\n{''.join(lines)}"))[0]
        clauses, in_transit = next(p.clauses for p in whole.properties if p.name == name), bool(stores(whole))
        missing = {v.name for v in whole.variables if in_transit} - {v.name for v in spec.variables}
        return tuple(c for c in clauses if missing.isdisjoint(Analysis(whole).reads(c))), in_transit
    return (), False


def _as_it_is(spec: ir.Spec, found: Repair) -> Verdict:
    """The verdict about the spec without the change. The search has one only if it failed after a first proof."""
    verdict, change = replace(found.verdict, cut=found.cut or found.verdict.cut), found.patch
    if change is None and verdict.properties:
        return verdict
    texts = () if change is None else (*(lemma.text for lemma in change.lemmas), *change.proofs)
    messages = {p.name: "proved with the repair" for p in verdict.properties if p.status is Status.HOLDS}
    rows = (
        PropertyResult(p.name, p.kind, Status.UNKNOWN, place(p.span), message=messages.get(p.name, ""))
        for p in spec.provable
    )
    proved = {p.name: p for p in found.proved_as_it_is}
    return replace(
        verdict,
        assurance=Assurance.INCONCLUSIVE,
        properties=tuple(proved.get(row.name, row) for row in rows),
        reason=cut_text(found.cut or "time") if change is None else "a repair was found, but it is not in the file",
        seconds=found.seconds,
        agenda=proof_agenda(spec),
        obligations=(),
        graph=ProofGraph(),
        notes=tuple(f"the proof needs `{' '.join(text.split())}`" for text in texts),
    )


def _with_false(verdict: Verdict, false: Sequence[PropertyResult]) -> Verdict:
    if not false:
        return verdict
    names = {lemma.name for lemma in false}
    others = (p for p in verdict.properties if p.name not in names)
    return replace(verdict, assurance=Assurance.VIOLATED, properties=(*false, *others))
