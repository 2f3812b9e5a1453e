"""A search for lemmas as the commands and the API offer it: formulas go in and come out as text."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count

from quorate.infer.repair import repair
from quorate.infer.results import Repair, RepairOptions, RepairProgress
from quorate.infer.text.amendment import Amendment
from quorate.infer.text.formulas import INDENT, clause_texts
from quorate.interpret.replay import place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import expressions_about, reload
from quorate.language.traverse import freshened
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import SpecError
from quorate.verdict import Assurance, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.repair import ProofRepair, TextChange

_FIRST_UID = 1 << 28  # above those of any spec


def find_lemmas(
    spec: ir.Spec,
    options: ProofOptions,
    total: float | None,
    candidates: Sequence[str] = (),
    progress: Callable[[RepairProgress], None] = lambda _: None,
) -> ProofRepair:
    """Search for at most `total` seconds, starting from the `candidates` of an earlier search.

    An interrupt ends the search with what it has found. Raises SpecError like `prove`.
    """
    found = repair(spec, RepairOptions(options, total, _formulas(spec, candidates)), progress)
    if (change := found.amendment) is not None:
        edits = (
            TextChange(e.span.line, e.span.column, e.span.end_line, e.span.end_column, e.text) for e in change.edits
        )
        before = _with_false(_before(spec, change, found), found.false)
        after = replace(found.verdict, cut=found.cut)
        return ProofRepair(
            before, change.text, after, tuple(edits), change.lemmas, change.proofs, change.dropped,
            counterexamples=found.counterexamples, seconds=found.seconds,
        )  # fmt: skip
    verdict = found.verdict if found.proved else replace(found.verdict, cut=found.cut or found.verdict.cut)
    return ProofRepair(
        _with_false(verdict, found.false),
        spec.source.text,
        candidates=tuple(dict.fromkeys(clause_texts(spec, found.unproved))),
        stuck=found.stuck,
        counterexamples=found.counterexamples,
        seconds=found.seconds,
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
        whole = reload(spec, "set", f"{spec.source.text}\nlemma {name}\n{''.join(lines)}")
        uids = count(_FIRST_UID)
        return tuple(freshened(c, uids) for c in next(p.clauses for p in whole.properties if p.name == name))
    return ()


def _before(spec: ir.Spec, change: Amendment, found: Repair) -> Verdict:
    """The verdict about a spec before a change that its proof needs."""
    decided = {p.name for p in found.verdict.properties} | set(change.removed)
    properties = tuple(
        PropertyResult(p.name, p.kind, Status.UNKNOWN, place(p.span), message="the repair is not in the file")
        for p in spec.claims
        if p.name in decided
    )
    notes = tuple(
        f"the proof needs `{' '.join(text.split())}`" for text in (*(x.text for x in change.lemmas), *change.proofs)
    )
    return Verdict(
        spec.name,
        found.verdict.instance,
        found.verdict.engine,
        Assurance.INCONCLUSIVE,
        properties,
        reason="a repair was found, but it is not in the file",
        cut=found.cut,
        seconds=found.seconds,
        seed=found.verdict.seed,
        graph=ProofGraph(),
        notes=notes,
    )


def _with_false(verdict: Verdict, false: Sequence[PropertyResult]) -> Verdict:
    if not false:
        return verdict
    names = {lemma.name for lemma in false}
    others = (p for p in verdict.properties if p.name not in names)
    return replace(verdict, assurance=Assurance.VIOLATED, properties=(*false, *others))
