"""Proof of a spec for every size: generates the proof obligations, discharges them, and combines the results.

The `kernel` decides what the results prove.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import cast

from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language.analyses.senders import delivery_notes
from quorate.language.analyses.threads import thread_notes
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.load import reload_with_warnings, with_total_maps
from quorate.language.private_proofs import check_private_proofs
from quorate.prove.counting.finite_sets import add_finiteness_facts
from quorate.prove.counting.plan import add_counting_facts, counting_notes
from quorate.prove.failures.from_lists import retry_with_all_properties
from quorate.prove.failures.inductive_part import retry_without_failed_properties
from quorate.prove.inherited import Inheritance, inherit_invariants
from quorate.prove.kernel import AcceptedProof, MissingWitness, accept_proof
from quorate.prove.liveness.claim import claims_of
from quorate.prove.liveness.interference import drop_unstable_steps
from quorate.prove.liveness.orders import mark_orders_unbounded
from quorate.prove.liveness.plan import add_liveness_obligations
from quorate.prove.liveness.unsupported import unsupported_reason
from quorate.prove.logic.values import RangeEnds
from quorate.prove.open_ranges import retry_with_open_ranges
from quorate.prove.options import SHORT_QUERIES, ProofOptions, Variant
from quorate.prove.planning.constraints import Constraints, classify_constraints
from quorate.prove.planning.known_start import needs_declared_network
from quorate.prove.planning.obligations import (
    Obligation,
    ProofPlan,
    TranslatedSteps,
    number_repeated_labels,
    plan_obligations,
)
from quorate.prove.planning.prepared import PreparedSpec
from quorate.prove.planning.reach import add_reach_laws
from quorate.prove.planning.refusals import Refusal, UntranslatablePart
from quorate.prove.planning.selection import may_select, select_obligations, verdict_for_selection
from quorate.prove.planning.transitions import Untranslatable
from quorate.prove.reporting.proof_warnings import ProofWarnings, add_vacuity_warnings, find_scope_warnings
from quorate.prove.reporting.scope import describe_proof_scope
from quorate.prove.reporting.verdicts import build_verdict
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.results import DischargeResult, to_obligation_result
from quorate.prove.solver.second_solver import recheck_with_cvc5, smtlib_files
from quorate.prove.validation.cross_check import cross_check
from quorate.prove.validation.simulation import validate_network
from quorate.prove.validation.validate import validate_plan
from quorate.prove.witness.start import InitialStateSearch
from quorate.search.agenda import proof_agenda, property_items
from quorate.search.engine import Engine
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import STOPS, Budget, Cause, Stopwatch, cause_of, stop_for
from quorate.support.cache_directory import directory
from quorate.support.frozen import frozen
from quorate.verdict import (
    Assurance,
    Cut,
    ObligationResult,
    ProofGraph,
    PropertyResult,
    Status,
    Validation,
    Verdict,
    cut_text,
)
from quorate.verdict.check import FAILED_ASSERTION
from quorate.verdict.notes import gap_note


@frozen
class ProofProgress:
    """The progress of a proof: the number of decided obligations, and the latest result, if there is a new one.

    If unsupported constructs prevent a part of the proof, the first report has the `refused` obligations.
    """

    decided: int
    obligations: int
    latest: ObligationResult | None = None
    refused: tuple[ObligationResult, ...] = ()


_CROSS_CHECK_SECONDS = 0.2  # the seconds of CPU time for the cross-check of a short proof
_RETRY_SECONDS = 3.0  # the seconds of work for an obligation with all properties in place of its `from`


def prove(
    spec: ir.Spec,
    options: ProofOptions,
    progress: Callable[[ProofProgress], None] = lambda _: None,
    hints: HintCache | None = None,
) -> Verdict:
    """Prove all invariants, lemmas, step properties and liveness properties of a spec as its file declares it.

    The instances are explored, for a limited time, as soon as an obligation may be false. For the network, see
    `spec_for_every_size`. Raises SpecError (Q0901, Q0902) if no property can be turned into obligations, and
    InvalidProof or FalseProof if the kernel or the interpreter rejects the proof. `hints` replaces the cache of proofs
    on disk.
    """
    left_out = property_items(p for p in spec.liveness if p.name in options.variant.left_out)
    spec = spec.without_liveness_properties(options.variant.left_out)
    outcome = replace(_run_proof(spec, options, progress, hints)[0], left_out=tuple(left_out))
    return (
        outcome
        if options.only
        else replace(outcome, agenda=proof_agenda(spec), scope=describe_proof_scope(with_total_maps(spec)))
    )


def _run_proof(
    spec: ir.Spec, options: ProofOptions, progress: Callable[[ProofProgress], None], hints: HintCache | None
) -> tuple[Verdict, AcceptedProof]:
    """Run the proof. Return the verdict of `prove`, and the kernel's result from which it is made."""
    clock = Stopwatch()
    inherited_proofs = prove_abstract_specs(spec, options, progress)
    with options.profile.phase("obligations"):
        proof_plan = build_full_plan(
            spec,
            inherited_proofs.proved,
            options.only,
            unbounded=options.variant.has_unbounded_orders,
            in_transit=options.variant.in_transit,
            left_out=options.variant.left_out,
            prepared=options.recall.prepared,
            shown_name=options.shown_name,
        )
    if refused := _refused_results(proof_plan):
        progress(ProofProgress(0, len(proof_plan.obligations) - len(refused), refused=refused))
    cache = hints or HintCache(directory() if options.cache else None)
    if options.only:
        return _prove_selected(proof_plan, options, cache, progress, clock), AcceptedProof()
    discharger = Discharger(proof_plan, options, cache)
    starts = InitialStateSearch(with_total_maps(spec), proof_plan, cache)
    try:
        with options.profile.phase("witness"):
            has_start = starts.has_witness({})
        results = _discharge_plan(discharger, proof_plan, progress, partial(_explore_instances, spec, options))
        proof_plan, results = drop_unstable_steps(proof_plan, results, partial(_discharge_again, discharger))
        results, rechecks = _export_and_recheck(results, discharger)
        with options.profile.phase("kernel"):
            accepted = accept_proof(proof_plan, results, inherited_proofs.proofs, _Witnesses(starts, has_start))
        with options.profile.phase("witness"):
            warnings = _find_warnings(discharger, starts, accepted) if has_start else ProofWarnings()
    except _ViolationFound as violation:
        return _violation_verdict(spec, violation.properties, options, clock.seconds), AcceptedProof()
    finally:
        discharger.close()
        cache.save()
    outcome = build_verdict(proof_plan, warnings, results, accepted)
    outcome = _mark_cut_short(replace(outcome, seconds=clock.seconds, seed=options.seed), discharger.cut)
    if (not options.effort.portfolio and not accepted.complete) or (options.variant.is_abstract and not accepted.safe):
        return outcome, accepted
    if not (accepted.complete or outcome.cut):
        prove_relaxed = partial(
            _prove_with_relaxed_ranges, spec, options, inherited_proofs, cache, _Witnesses(starts, has_start), progress
        )
        try:
            outcome = retry_with_open_ranges(outcome, proof_plan, results, prove_relaxed)
        except STOPS as stop:
            outcome = _mark_cut_short(outcome, cause_of(stop))
    with options.profile.phase("validation"):
        outcome = _validate_proof(proof_plan, outcome, spec, options.seed)
    with options.profile.phase("cross-check"):
        outcome = _cross_check_proof(spec, outcome, proof_plan.constraints)
    advice = () if proof_plan.constraints.assumed else _ranking_notes(spec, outcome, options, proof_plan.refused.keys())
    return replace(
        outcome,
        notes=(
            *outcome.notes,
            *rechecks,
            *inherited_proofs.notes,
            *_network_notes(proof_plan.spec),
            *map(gap_note, (*delivery_notes(spec), *thread_notes(spec))),
            *advice,
        ),
    ), accepted


def _find_warnings(discharger: Discharger, starts: InitialStateSearch, accepted: AcceptedProof) -> ProofWarnings:
    """Return the warnings about a proof that has an initial state. An interrupt becomes the `cut` of the discharger.

    The search for vacuity can take seconds. So it is left out after a cut, and if another proof will follow.
    """
    plan, options = discharger.plan, discharger.options
    is_safe = accepted.safe and all(
        p.name in accepted.proved for p in plan.spec.provable_claims if p.kind != "liveness"
    )
    # A module is proved again as text.
    is_trial = options.effort.fail_fast and (not is_safe or plan.spec.source.is_for_proof)
    if discharger.cut or is_trial:
        may_relax_ranges = options.effort.portfolio and not discharger.cut
        may_hold = accepted.proved or accepted.until_undefined or may_relax_ranges
        return find_scope_warnings(plan, starts) if may_hold else ProofWarnings()
    warnings = find_scope_warnings(plan, starts)
    with closing(Discharger(plan, options, HintCache(None))) as fresh:  # what a scope has learnt depends on the cache
        try:
            return add_vacuity_warnings(warnings, plan, tuple(fresh.checks.values()))
        except STOPS as stop:
            discharger.cut = cause_of(stop)
            return warnings


def _refused_results(plan: ProofPlan) -> tuple[ObligationResult, ...]:
    """Return a result for each obligation that an unsupported construct prevents."""
    refused = (o for o in plan.obligations if o.kind == "refused")
    return tuple(
        to_obligation_result(DischargeResult(o, "unknown", reason=plan.refused.get(o.about, ""))) for o in refused
    )


def _prove_with_relaxed_ranges(
    spec: ir.Spec,
    options: ProofOptions,
    inherited_proofs: Inheritance,
    cache: HintCache,
    witnesses: _Witnesses,
    progress: Callable[[ProofProgress], None],
    kept_ends: Mapping[str, RangeEnds],
) -> tuple[Sequence[DischargeResult], AcceptedProof]:
    """Prove safety again, where the ranges of some variables have only the `kept_ends`."""
    plan = build_full_plan(
        spec,
        inherited_proofs.proved,
        unbounded=options.variant.has_unbounded_orders,
        in_transit=options.variant.in_transit,
        left_out=options.variant.left_out,
        kept_ends=kept_ends,
    )
    liveness = {p.name for p in plan.spec.liveness}
    options = replace(options, timeout=min(options.timeout, _RETRY_SECONDS))
    options = options.without_explanations().without_stored_failures()
    discharger = Discharger(plan, options, cache)
    of_safety = replace(plan, obligations=tuple(o for o in plan.obligations if o.about not in liveness))
    results = _discharge_plan(discharger, of_safety, lambda now: progress(replace(now, latest=None)), lambda: None)
    cache.save()
    if discharger.cut:
        raise stop_for(cast(Cause, discharger.cut))
    if options.audit.recheck:
        results, _ = recheck_with_cvc5(results, discharger.writer, options.timeout, options.jobs)
    accepted = accept_proof(plan, results, inherited_proofs.proofs, witnesses)
    if accepted.proved:
        validate_plan(plan, options.seed)
    return results, accepted


@frozen
class _Witnesses:
    """The kernel's evidence for its side conditions. A run is searched for only on demand."""

    starts: InitialStateSearch
    is_start_found: bool

    def has_start(self) -> bool:
        return self.is_start_found

    def missing_run_witness(self, property_: ir.Liveness) -> MissingWitness | None:
        from quorate.prove.witness.runs import find_missing_run_witness  # most proofs do not need the search

        single = (replace(property_, clauses=(clause,)) for clause in property_.clauses)
        return next(filter(None, (find_missing_run_witness(self.starts, each) for each in single)), None)


def _prove_selected(
    plan: ProofPlan,
    options: ProofOptions,
    cache: HintCache,
    progress: Callable[[ProofProgress], None],
    clock: Stopwatch,
) -> Verdict:
    """Discharge the obligations that `--only` selects, and return their verdict.

    It calls no property proved, so it needs none of the tests of a proof.
    """
    brief = replace(options.budget, explore=options.budget.explore / 10)
    discharger = Discharger(plan, replace(options, budget=brief), cache)
    try:
        results = _discharge_plan(discharger, plan, progress, lambda: None)
        plan, results = drop_unstable_steps(plan, results, partial(_discharge_again, discharger))
    finally:
        cache.save()
    results, recheck_notes = _export_and_recheck(results, discharger)
    outcome = verdict_for_selection(build_verdict(plan, ProofWarnings(), results, AcceptedProof()), options.only)
    notes = (*outcome.notes, *counting_notes(plan, results), *recheck_notes)
    return _mark_cut_short(replace(outcome, seconds=clock.seconds, seed=options.seed, notes=notes), discharger.cut)


def _export_and_recheck(
    results: tuple[DischargeResult, ...], discharger: Discharger
) -> tuple[tuple[DischargeResult, ...], tuple[str, ...]]:
    """Write the proved obligations and check them with a second solver, if the options say so.

    Return the results and the notes of that check.
    """
    options = discharger.options
    if options.audit.smt2 is not None:
        _write_smtlib_files(options.audit.smt2, results)
    return (
        recheck_with_cvc5(results, discharger.writer, options.timeout, options.jobs)
        if options.audit.recheck
        else (results, ())
    )


def prove_abstract_specs(
    spec: ir.Spec, options: ProofOptions, progress: Callable[[ProofProgress], None]
) -> Inheritance:
    """Prove the abstract specs, and return the properties that the spec inherits from them."""
    unbounded = options.variant.has_unbounded_orders or bool(spec.rankings and unbounded_orders(spec))
    variant = Variant(has_unbounded_orders=unbounded, is_abstract=True)
    return inherit_invariants(spec, partial(_prove_abstract_spec, replace(options, variant=variant), progress))


def _prove_abstract_spec(
    options: ProofOptions, progress: Callable[[ProofProgress], None], abstract: ir.Spec
) -> tuple[Verdict, AcceptedProof]:
    """Prove an abstract spec. Return its verdict, and the properties that the kernel accepts."""
    smt2 = None if options.audit.smt2 is None else options.audit.smt2 / abstract.name
    effort = replace(options.effort, portfolio=True, fail_fast=False)
    options = replace(options, only=(), effort=effort, audit=replace(options.audit, smt2=smt2))
    outcome, accepted = _run_proof(abstract, options, progress, None)
    if outcome.cut == "interrupted" or outcome.cut == "memory":  # the rest of the proof sees if the time is up
        raise stop_for(outcome.cut)
    return outcome, accepted


def build_full_plan(
    spec: ir.Spec,
    inherited: AbstractSet[str] = frozenset(),
    only: Sequence[str] = (),
    *,
    unbounded: bool = False,
    in_transit: bool = False,
    left_out: Sequence[str] = (),
    kept_ends: Mapping[str, RangeEnds] | None = None,
    wanted: Callable[[ir.Property], bool] | None = None,
    prepared: PreparedSpec | None = None,
    shown_name: Callable[[str], str] = str,
) -> ProofPlan:
    """Return the plan with all obligations of a spec, without the parts that have an unsupported construct.

    For `inherited` and `wanted`, see `plan_obligations`, and for `kept_ends`, `TranslatedSteps`. With `only`, the plan
    has the obligations that match these patterns, also by their `shown_name`. `unbounded`: no order is known to have a
    last element. `prepared` saves work if it is for this spec. Raises SpecError (Q0901, Q0902, Q0904) if nothing is
    left to prove.
    """
    if prepared is not None and prepared.declared is spec and not (in_transit or left_out or kept_ends):
        spec, constraints, steps = prepared.spec, prepared.constraints, prepared.steps
    else:
        spec, constraints = spec_for_every_size(spec, in_transit=in_transit)
        spec = spec.without_liveness_properties(left_out)  # it may have been loaded again
        steps = TranslatedSteps(spec, kept_ends)
    refusals: list[Refusal] = []
    while True:
        try:
            proof_plan = add_liveness_obligations(
                plan_obligations(spec, inherited, refusals, wanted or partial(may_select, only), steps)
            )
            proof_plan = (
                mark_orders_unbounded(proof_plan, {order.name for order in spec.orders})
                if unbounded
                else add_finiteness_facts(proof_plan)
            )
            proof_plan = add_reach_laws(add_counting_facts(proof_plan))
            break
        except UntranslatablePart as error:
            if any(new.form == earlier.form for new in error.refusals for earlier in refusals):
                raise
            refusals += error.refusals
    if refusals and all(p.name in proof_plan.refused for p in spec.provable_claims):
        raise Untranslatable(dict.fromkeys(refusal.why for refusal in refusals))
    proof_plan = number_repeated_labels(replace(proof_plan, constraints=constraints))
    return select_obligations(proof_plan, only, shown_name) if only else proof_plan


def prepare_spec(declared: ir.Spec, cache: Path | None = None) -> PreparedSpec:
    """Return what the plans for a spec can share. Their goals are kept in the directory `cache`."""
    spec, constraints = spec_for_every_size(declared)
    return PreparedSpec(declared, spec, constraints, TranslatedSteps(spec, cache=cache))


def _mark_cut_short(outcome: Verdict, cut: Cut) -> Verdict:
    """Return the verdict with the limit or interrupt that ended the proof. Such a verdict is never "proved"."""
    if not cut:
        return outcome
    why = cut_text(cut)
    assurance = Assurance.VIOLATED if outcome.violations else Assurance.INCONCLUSIVE
    return replace(outcome, assurance=assurance, cut=cut, reason=f"{why}: {outcome.reason}" if outcome.reason else why)


def _validate_proof(plan: ProofPlan, outcome: Verdict, declared: ir.Spec, seed: int) -> Verdict:
    """Test the network and the formulas of a proof with the interpreter, and add that to the verdict.

    Raises FalseProof.
    """
    if outcome.assurance is not Assurance.PROVED and all(p.status is not Status.HOLDS for p in outcome.properties):
        return outcome
    if plan.spec.has_abstract_network:
        validate_network(plan.constraints.apply_to(with_total_maps(declared)), plan.spec, seed)
    return with_validation(outcome, validate_plan(plan, seed))


def with_validation(outcome: Verdict, validation: Validation) -> Verdict:
    """Return the verdict with what the validation has covered, and with a note if that is nothing."""
    notes = () if validation.states or validation.steps else ("no state was small enough to validate the formulas in",)
    return replace(outcome, validation=validation, notes=(*outcome.notes, *notes))


def _cross_check_proof(spec: ir.Spec, outcome: Verdict, constraints: Constraints) -> Verdict:
    """Test the proved properties with the interpreter. Return the verdict, with a note if that was impossible.

    The test goes beyond the constraints, where values can leave their ranges. Raises FalseProof.
    """
    holding = {p.name for p in outcome.properties if p.status is Status.HOLDS}
    if not holding and outcome.assurance is not Assurance.PROVED:
        return outcome
    claims = [p for p in spec.properties if p.name in holding - constraints.dependent]
    seconds = max(_CROSS_CHECK_SECONDS, min(outcome.seconds, sum(o.seconds for o in outcome.obligations)) / 25)
    if cross_check(spec, claims, seconds, complete=outcome.assurance is Assurance.PROVED and not constraints.assumed):
        return outcome
    return replace(
        outcome, notes=(*outcome.notes, "the interpreter did not test this proof: no instance is small enough")
    )


def _ranking_notes(spec: ir.Spec, outcome: Verdict, options: ProofOptions, refused: AbstractSet[str]) -> Iterable[str]:
    """Yield advice for the liveness properties that are not proved, but can be."""
    unproved = {p.name for p in outcome.properties if p.status is Status.UNKNOWN and not p.vacuous} - refused
    for p in spec.liveness:
        if p.name in unproved and not unsupported_reason(spec, p) and not outcome.cut:
            from quorate.prove.liveness.advice import find_ranking_flaw

            if flaw := find_ranking_flaw(spec, p, options.explore):
                yield f"{p.name}: {flaw}"


class _ViolationFound(Exception):
    """Raised if properties are false on some instance, whose name is given with each."""

    def __init__(self, properties: tuple[tuple[str, PropertyResult], ...]) -> None:
        self.properties = properties


def _explore_instances(spec: ir.Spec, options: ProofOptions) -> None:
    """Explore the instances. Raises _ViolationFound if a property is false there."""
    with options.profile.phase("exploration"):
        violations = find_violations(spec, options.explore, options.engine)
    if violations:
        raise _ViolationFound(violations)


def _discharge_plan(
    discharger: Discharger,
    plan: ProofPlan,
    progress: Callable[[ProofProgress], None],
    on_suspected_failure: Callable[[], None],
) -> tuple[DischargeResult, ...]:
    """Discharge all obligations and return their results.

    Progress is reported after each result, and several times a second.
    """
    decided, stated = 0, [o for o in plan.obligations if o.kind != "refused"]

    def report(latest: DischargeResult | None = None) -> None:
        nonlocal decided
        decided += latest is not None
        if latest is not None and latest.obligation.fair_step and latest.status != "proved":
            latest = None  # the proof may not need this step
        progress(ProofProgress(decided, len(stated), None if latest is None else to_obligation_result(latest)))

    def retry(obligations: list[Obligation]) -> tuple[DischargeResult, ...]:
        options = replace(discharger.options, timeout=min(discharger.options.timeout, _RETRY_SECONDS))
        second = Discharger(plan, options, discharger.cache.hints)
        retried = second.run(obligations, waiting=report)
        discharger.cut = discharger.cut or second.cut
        return retried

    results = discharger.run(stated, report, report, on_suspected_failure)
    if discharger.options.effort.portfolio and not discharger.cut:
        results = retry_with_all_properties(plan, results, retry)
    if discharger.options.effort.finds_inductive_part and not discharger.cut:
        results = retry_without_failed_properties(results, retry)
    return results


def _discharge_again(first: Discharger, obligation: Obligation, is_brief: bool) -> DischargeResult:
    """Discharge a variant of an obligation, whose failure is not reported. An interrupt cuts `first` short."""
    if first.cut:
        return DischargeResult(obligation, "unknown")
    options = replace(first.options, effort=SHORT_QUERIES if is_brief else first.options.effort).without_explanations()
    second = Discharger(first.plan, options, first.cache.hints)
    (result,) = second.run([obligation])
    first.cut = second.cut
    return result


def _write_smtlib_files(target: Path, results: tuple[DischargeResult, ...]) -> None:
    """Write the SMT-LIB files. Raises SpecError (Q0903) if the directory cannot be written."""
    try:
        target.mkdir(parents=True, exist_ok=True)
        for name, text in smtlib_files(results):
            (target / name).unlink(missing_ok=True)  # it may be a link to a file of the user
            (target / name).write_text(text, encoding="utf-8")
    except OSError as error:
        message = f"`{target}` cannot be written: {error.strerror}"
        raise SpecError([Diagnostic("Q0903", message, hint="choose a directory that you can write to")]) from None


def _network_notes(spec: ir.Spec) -> tuple[str, ...]:
    """Return notes on how the proof models the network, if the declared one has messages in transit."""
    if not spec.has_abstract_network:
        return ("the proof uses the declared network, with any number of messages in transit",) * spec.has_transit
    if spec.network is not None and spec.network.synchronous:
        return ("the proof lets each message of a round arrive once or more, which includes exactly once",)
    return ("the proof uses the set of all sent messages, which allows all behaviours of the declared network",)


def spec_with_proof_network(spec: ir.Spec) -> ir.Spec:
    """Return the spec with the network that proofs use. Each kind of proof starts from it.

    That network is a monotonic message set, or for rounds the set of current messages. Raises SpecError (Q0221) if a
    private proof changes what is to be proved.
    """
    check_private_proofs(spec)
    return reload_with_warnings(spec, "set").written if spec.has_transit else with_total_maps(spec)


def spec_for_every_size(spec: ir.Spec, *, in_transit: bool = False) -> tuple[ir.Spec, Constraints]:
    """Return the spec for a proof for every size, and the constraints that the proof may assume.

    The steps of that spec require these constraints. It keeps the declared network if it reads the messages in transit,
    or with `in_transit`. If nothing reads them, an induction knows nothing about them, and could not use their order or
    number. A proof of liveness keeps it too: a fair run of it need not be a fair run of the monotonic message set.
    """
    written = spec_with_proof_network(spec)
    proves_liveness = any(claims_of(spec, p.name) and not unsupported_reason(spec, p) for p in spec.liveness)
    if in_transit or (proves_liveness and spec.has_transit) or needs_declared_network(written):
        written = with_total_maps(spec)
    constraints = classify_constraints(written) if spec.instances else Constraints()  # an abstract spec has lost them
    return constraints.apply_to(written), constraints


def find_violations(spec: ir.Spec, seconds: float, engine: Engine) -> tuple[tuple[str, PropertyResult], ...]:
    """Explore the instances for some `seconds`, and return the false safety properties with the instance's name.

    Liveness is left to the hunt after the proof, since its violation says nothing about the other obligations.
    """
    from quorate.language.passes.claims import without_liveness
    from quorate.search.options import Options
    from quorate.search.short_checks import try_instances  # most proofs do not need it

    provable = {p.name for p in spec.provable_claims}
    for decl, answer in try_instances(without_liveness(spec), spec.instances, Options(budget=Budget(seconds)), engine):
        claimed = (p for p in answer.violations if p.name in provable or p.code == FAILED_ASSERTION)
        violations = tuple((decl.name, p) for p in claimed if p.trace is not None)
        if violations:
            return violations
    return ()


def _violation_verdict(
    spec: ir.Spec, violations: tuple[tuple[str, PropertyResult], ...], options: ProofOptions, seconds: float
) -> Verdict:
    """Return the verdict for violations that exploration has found before any proof."""
    results = {p.name: p for _, p in violations}
    properties = tuple(
        results.get(p.name)
        or PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span), message="no proof was attempted")
        for p in spec.provable_claims
    )
    properties += tuple(p for p in results.values() if p not in properties)  # a failed assertion
    return Verdict(
        spec.name,
        violations[0][0],
        "prover",
        Assurance.VIOLATED,
        properties,
        seconds=seconds,
        seed=options.seed,
        graph=ProofGraph(),
        notes=(f"found by exploring the instance {violations[0][0]}",),
    )
