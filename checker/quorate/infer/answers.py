"""A search for lemmas as the commands and the API offer it: formulas go in and come out as text."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from quorate.infer.guesses import GuessFile, lemma_clauses
from quorate.infer.liveness import prove_liveness
from quorate.infer.repair import repair
from quorate.infer.results import Repair, RepairOptions, RepairProgress
from quorate.infer.text.formulas import INDENT, clause_texts
from quorate.infer.text.patch import make_patch
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.transit import transit_variables
from quorate.language.load import make_expression_reader, reload
from quorate.prove.missing_intersections import add_intersection_advice
from quorate.prove.options import ProofOptions
from quorate.prove.prove import spec_for_every_size
from quorate.search.agenda import proof_agenda
from quorate.source import Source, SpecError
from quorate.support.budget import Budget
from quorate.verdict import Assurance, ProofGraph, PropertyResult, Status, Verdict, cut_text
from quorate.verdict.repair import Guesses, ProofRepair, TextChange

_SCREENING_SECONDS = 30.0  # the most seconds for the searches for runs against guesses


def find_lemmas(
    spec: ir.Spec,
    options: ProofOptions,
    total: float | None,
    candidates: Sequence[str] = (),
    progress: Callable[[RepairProgress], None] = lambda _: None,
    *,
    hunt: bool = False,
    guesses: Source | None = None,
    guessed_lemmas: Sequence[str] = (),
    on_checkpoint: Callable[[ProofRepair], None] = lambda _: None,
) -> ProofRepair:
    """Search for at most `total` seconds, starting from the `candidates` of an earlier search, and from `guesses`.

    The `guessed_lemmas` of the spec are only candidates, so the result is about the spec without them.
    `on_checkpoint` gets the result so far, now and then. An interrupt ends the search with the last of these. For
    `hunt`, see `RepairOptions`. Raises SpecError like `prove`.
    """
    known, in_transit = _parse_candidates(spec, candidates)
    budget, left_out = Budget(total), Guesses()
    if guessed_lemmas:
        known = (*known, *lemma_clauses(spec_for_every_size(spec)[0], guessed_lemmas))
        spec = make_patch(spec, (), removed=guessed_lemmas).spec
    if guesses is not None:
        file, tick = GuessFile(spec, guesses), partial(progress, RepairProgress("guessing"))
        whole, clauses = file.clauses(file.screen_guesses(options.seed, budget.sub_budget(_SCREENING_SECONDS), tick))
        known, left_out = (*known, *_clauses_without_new_state(spec, whole, clauses)), file.found
        in_transit |= bool(transit_variables(whole))
    search = RepairOptions(options.with_network(in_transit=in_transit), budget.seconds_left, known, hunt)

    def to_answer(found: Repair) -> ProofRepair:
        return replace(_repair_as_text(spec, found), seconds=budget.clock.seconds, guesses=left_out)

    def report(found: Repair) -> None:
        on_checkpoint(to_answer(found))

    result = to_answer(prove_liveness(spec, repair(spec, search, progress, report), search, budget, progress, report))
    if result.repaired is None:
        return replace(result, verdict=add_intersection_advice(spec, result.verdict))
    if result.is_unfinished:
        return replace(result, repaired=add_intersection_advice(spec, result.repaired))
    return result


def _repair_as_text(spec: ir.Spec, found: Repair) -> ProofRepair:
    verdict = _with_false_lemmas(_verdict_without_patch(spec, found), found.false)
    result = ProofRepair(
        verdict,
        spec.source.text,
        candidates=tuple(dict.fromkeys(clause_texts(spec, found.unproved))),
        stuck=found.stuck,
        blocker=found.blocker,
        has_diverged=found.has_diverged,
        proved_clauses=clause_texts(spec, found.proved_clauses),
        counterexamples=found.counterexamples,
        undecided=found.undecided,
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


def _parse_candidates(spec: ir.Spec, texts: Sequence[str]) -> tuple[tuple[ir.Expr, ...], bool]:
    """The formulas as a proof sees them, and whether it has messages in transit. Unfit texts are left out."""
    if not texts:
        return (), False
    read, lines = make_expression_reader(spec, {}), list[str]()
    for text in texts:
        with suppress(SpecError):
            read(line := " ".join(text.split()), ty.Bool())
            lines.append(f"{INDENT}{line}\n")
    name = "Candidates" + "_" * max(len(p.name) for p in (spec, *spec.claims))
    with suppress(SpecError, StopIteration):
        whole = spec_for_every_size(reload(spec, "declared", f"{spec.source.text}\nlemma {name}\n{''.join(lines)}"))[0]
        return _clauses_without_new_state(
            spec, whole, next(p.clauses for p in whole.properties if p.name == name)
        ), bool(transit_variables(whole))
    return (), False


def _clauses_without_new_state(spec: ir.Spec, whole: ir.Spec, clauses: Sequence[ir.Expr]) -> tuple[ir.Expr, ...]:
    """The clauses that read only what a proof of the spec has. The `whole` one may also record sent messages."""
    missing = {v.name for v in whole.variables if transit_variables(whole)} - {v.name for v in spec.variables}
    return tuple(c for c in clauses if missing.isdisjoint(Analysis(whole).variables_read(c)))


def _verdict_without_patch(spec: ir.Spec, found: Repair) -> Verdict:
    """The verdict about the spec without the change. The search has one only if it failed after a first proof."""
    verdict, change = replace(found.verdict, cut=found.cut or found.verdict.cut), found.patch
    if change is None and (verdict.properties or verdict.obligations):
        return verdict
    texts = () if change is None else (*(lemma.text for lemma in change.lemmas), *change.proofs)
    messages = {p.name: "proved with the repair" for p in verdict.properties if p.status is Status.HOLDS}
    rows = (
        PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span), message=messages.get(p.name, ""))
        for p in spec.provable_claims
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
        is_safe_without_ranges=False,
        graph=ProofGraph(),
        notes=tuple(f"the proof needs `{' '.join(text.split())}`" for text in texts),
    )


def _with_false_lemmas(verdict: Verdict, false: Sequence[PropertyResult]) -> Verdict:
    if not false:
        return verdict
    names = {lemma.name for lemma in false}
    others = (p for p in verdict.properties if p.name not in names)
    return replace(verdict, assurance=Assurance.VIOLATED, properties=(*false, *others))
