"""The verdict of a proof: the kernel's result, with the reasons why the other properties are not proved."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.interpret.process_events import step_title
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.prove.counting.plan import counting_notes
from quorate.prove.kernel import AcceptedProof, MissingWitness
from quorate.prove.liveness.results import liveness_notes, liveness_results
from quorate.prove.planning.obligations import ProofPlan, invariants_and_lemmas
from quorate.prove.reporting.proof_graph import proof_graph
from quorate.prove.reporting.proof_warnings import ProofWarnings
from quorate.prove.solver.results import DischargeResult, to_obligation_result
from quorate.verdict import Assurance, PropertyResult, Status, Verdict
from quorate.verdict.notes import Note, gap_note, note_text

_NO_START = (
    "no initial state was found that satisfies the assumptions, so a proof may be vacuous; "
    "declare an instance that has one, and try it with `quorate check`"
)
_MAY_BE_UNDEFINED = "only until a step is undefined"
_CONTRADICTORY = "no state satisfies all properties: they are contradictory"


def build_verdict(
    plan: ProofPlan, warnings: ProofWarnings, results: Sequence[DischargeResult], accepted: AcceptedProof
) -> Verdict:
    """The verdict about a plan. A planned obligation without a result of its own is undecided."""
    known = {r.obligation: r for r in results}
    results = tuple(
        known.get(o) or DischargeResult(o, "unknown", reason=plan.refused.get(o.about, "it has no result"))
        for o in plan.obligations
    )
    safety = (p for p in plan.spec.provable_claims if isinstance(p, ir.Property))
    properties = tuple(_safety_property_result(plan.spec, p, results, p.name in accepted.proved) for p in safety)
    properties = tuple(
        replace(p, status=Status.HOLDS, message=_MAY_BE_UNDEFINED) if p.name in accepted.until_undefined else p
        for p in properties
    )
    liveness = tuple(liveness_results(plan, results, accepted))
    unproved = [p.name for p in (*properties, *liveness) if p.name not in accepted.proved]
    reasons = [
        _summarize_failures([r for r in results if r.status != "proved"]),
        _CONTRADICTORY * warnings.is_contradictory,
    ]
    if MissingWitness.START in accepted.missing_witnesses.values():
        reasons[1] = _NO_START
    reason = "; ".join(filter(None, reasons))
    violated = any(p.status is Status.VIOLATED for p in properties)
    attempted = {r.obligation.about for r in results} - {r.obligation.about for r in results if r.status != "proved"}
    vacuous = {name for name in attempted if accepted.missing_witnesses.get(name) is MissingWitness.START}
    rows = [replace(p, message=plan.refused.get(p.name, p.message)) for p in (*properties, *liveness)]
    rows = [replace(p, message="its proof may be vacuous", vacuous=True) if p.name in vacuous else p for p in rows]
    return Verdict(
        plan.spec.name,
        "every size",
        "prover",
        Assurance.PROVED if accepted.complete else Assurance.VIOLATED if violated else Assurance.INCONCLUSIVE,
        tuple(_add_constraint_caveat(plan, warnings.annotate_result(row)) for row in rows),
        reason="" if accepted.complete else reason or f"no proof of {', '.join(unproved)}",
        obligations=tuple(map(to_obligation_result, results)),
        graph=proof_graph(plan.spec, results),
        notes=(
            *_warning_notes(plan, warnings),
            *_constraint_notes(plan, results),
            *liveness_notes(plan, liveness),
            *counting_notes(plan, results),
        ),
        size_limit=warnings.size_limit,
    )


def _safety_property_result(
    spec: ir.Spec, p: ir.Property, results: Iterable[DischargeResult], holds: bool
) -> PropertyResult:
    mine = [r for r in results if r.obligation.about == p.name]
    failed = [r for r in mine if r.status != "proved"]
    if holds:
        message = ""
    elif failed:
        message = _explain_failed_obligation(spec, failed[0])
    else:
        message = "its own obligations are proved, but it depends on others that are not proved"
    run = next((r.failure for r in failed if r.failure is not None and r.failure.reachable), None)
    if run is not None and run.run is not None:
        clauses = run.run_clauses or (() if run.clause is None else (run.clause,))
        return PropertyResult(p.name, p.kind, Status.VIOLATED, span_place(p.span), run.run, clauses)
    return PropertyResult(
        p.name, p.kind, Status.HOLDS if holds else Status.UNKNOWN, span_place(p.span), message=message
    )


def _add_constraint_caveat(plan: ProofPlan, row: PropertyResult) -> PropertyResult:
    if row.status is Status.HOLDS and row.name in plan.constraints.dependent:
        return replace(row, message=", and ".join(filter(None, ["only for runs within the constraint", row.message])))
    return row


def _constraint_notes(plan: ProofPlan, results: Sequence[DischargeResult]) -> Iterable[str]:
    if names := " and ".join(f"`{name}`" for name in sorted(plan.constraints.constants)):
        yield gap_note(
            f"the proof assumes the constraint before each step, for every value of {names}. "
            "This covers runs of any length, but values stay in their ranges only within the constraint"
        )
    if any(r.status != "proved" and r.obligation.kind in ("range", "defined") for r in results):
        for reason in dict.fromkeys(plan.constraints.ignored):
            yield f"the proof ignores {reason}. If only this constraint keeps a value in its range, no lemma can help"


def _explain_failed_obligation(spec: ir.Spec, failed: DischargeResult) -> str:
    """Why a safety property is not proved, as a sentence about "it"."""
    o = failed.obligation
    generated = (each for each in spec.actions if each.qualified == o.action and each.process_step)
    step = next((f"`{step_title(spec, each)}`" for each in generated), o.action)
    match o.kind:
        case "kept":
            claim, denial = f"is preserved by {step}", f"is not preserved by {step}"
        case "step":
            claim, denial = f"follows for {step}", f"does not follow for {step}"
        case "initially":
            claim, denial = "is true initially", "does not hold initially"
        case "derived":
            claim, denial = "follows from its premises", "does not follow from its premises"
        case "defined":
            claim, denial = "is always defined", "can be undefined"
        case _:
            claim, denial = f"meets the obligation `{o.name}`", f"does not meet the obligation `{o.name}`"
    return f"it was not decided whether it {claim}" if failed.status == "unknown" else f"it {denial}"


def _summarize_failures(failed: list[DischargeResult]) -> str:
    broken = sum(r.status == "refuted" for r in failed)
    refused = [r.obligation.about for r in failed if r.obligation.kind == "refused"]
    unknown = len(failed) - broken - len(refused)
    parts = []
    if broken:
        parts.append(f"{broken} obligation{'s have' if broken > 1 else ' has'} a counterexample to induction")
    if unknown:
        parts.append(f"{unknown} {'were' if unknown > 1 else 'was'} not decided")
    if refused:
        parts.append(f"an unsupported construct prevents the proof of {', '.join(refused)}")
    return " and ".join(parts)


def _warning_notes(plan: ProofPlan, warnings: ProofWarnings) -> Iterable[str]:
    if not any(p.kind == "reachable" for p in plan.spec.properties):
        advice = "the spec has no `reachable`, so the proof would also accept a protocol that does nothing"
        yield note_text(Note("", advice))
    if any(p.kind == "terminal" for p in plan.spec.properties):
        yield gap_note("a proof does not cover deadlocks or `terminal`: `quorate check` does, for an instance")
    for name in warnings.never_enabled:
        yield f"{name} is not enabled in any state that satisfies the properties"
    if warnings.is_partial:
        yield "the test for steps that are never enabled has ended at its limit of work"
    if plan.spec.provable_claims and not invariants_and_lemmas(plan.spec) and not plan.spec.liveness:
        yield "there are no invariants, only step properties"
