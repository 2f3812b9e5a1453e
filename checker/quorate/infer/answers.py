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
from quorate.language.load import expressions_about, reloaded
from quorate.prove.solver.discharge import ProofOptions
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
    found = repair(spec, RepairOptions(options, total, _formulas(spec, candidates), hunt), progress)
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


def _formulas(spec: ir.Spec, texts: Sequence[str]) -> tuple[ir.Expr, ...]:
    """The formulas about the spec as proofs see it. Texts that no longer fit the spec are left out."""
    if not texts:
        return ()
    read, lines = expressions_about(spec, {}), list[str]()
    for text in texts:
        with suppress(SpecError):
            read(line := " ".join(text.split()), ty.Bool())
            lines.append(f"{INDENT}{line}\n")
    name = "Candidates" + "_" * max(len(p.name) for p in (spec, *spec.claims))
    with suppress(SpecError, StopIteration):
        whole = reloaded(spec, "set", f"{spec.source.text}\nlemma {name}\n{''.join(lines)}").written
        return next(p.clauses for p in whole.properties if p.name == name)
    return ()


def _as_it_is(spec: ir.Spec, found: Repair) -> Verdict:
    """The verdict about the spec without the change. The search has one only if it failed after a first proof."""
    verdict, change = replace(found.verdict, cut=found.cut or found.verdict.cut), found.patch
    if change is None and verdict.properties:
        return verdict
    texts = () if change is None else (*(lemma.text for lemma in change.lemmas), *change.proofs)
    return replace(
        verdict,
        assurance=Assurance.INCONCLUSIVE,
        properties=tuple(PropertyResult(p.name, p.kind, Status.UNKNOWN, place(p.span)) for p in spec.provable),
        reason=cut_text(found.cut or "time") if change is None else "a repair was found, but it is not in the file",
        seconds=found.seconds,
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
