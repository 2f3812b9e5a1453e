"""Proof of a spec for every size: generates the proof obligations, discharges them, and combines the results.

The `kernel` decides what the results prove.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import cast

from quorate.interpret.replay import span_place
from quorate.language import ir
from quorate.language.analyses.endless import unbounded_orders
from quorate.language.analyses.senders import delivery_notes
from quorate.language.load import reload_with_warnings, with_total_maps
from quorate.language.private_proofs import check_private_proofs
from quorate.prove.counting.finite_sets import with_finite_sets
from quorate.prove.counting.plan import counting_notes, with_counting
from quorate.prove.failures.from_lists import reconsidered
from quorate.prove.inherited import Inherited, inherited
from quorate.prove.kernel import Accepted, Lack, accept
from quorate.prove.liveness.orders import without_ends
from quorate.prove.liveness.plan import with_liveness
from quorate.prove.liveness.unsupported import unsupported
from quorate.prove.logic.values import RangeEnds
from quorate.prove.open_ranges import with_open_ranges
from quorate.prove.planning.constraints import Constraints, constraints_of
from quorate.prove.planning.known_start import needs_transit
from quorate.prove.planning.obligations import Obligation, ProofPlan, numbered, plan
from quorate.prove.planning.reach import with_reach
from quorate.prove.planning.refusals import Refusal, UntranslatablePart
from quorate.prove.planning.selection import as_part, may_select, selected
from quorate.prove.planning.transitions import Untranslatable
from quorate.prove.reporting.remarks import Remarks, remarks_on
from quorate.prove.reporting.scope import scope_of
from quorate.prove.reporting.verdicts import verdict
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger, ProofOptions
from quorate.prove.solver.results import Discharged, result
from quorate.prove.solver.second_solver import files, rechecked
from quorate.prove.validation.cross_check import cross_check
from quorate.prove.validation.simulation import validate_network
from quorate.prove.validation.validate import validate
from quorate.prove.witness.start import Starts
from quorate.search.agenda import items_of, proof_agenda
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


@frozen
class ProofProgress:
    """The progress of a proof: the number of decided obligations, and the latest result, if there is a new one.

    If unsupported constructs prevent a part of the proof, the first report has the `refused` obligations.
    """

    decided: int
    obligations: int
    latest: ObligationResult | None = None
    refused: tuple[ObligationResult, ...] = ()


_CROSS_CHECK = 0.2  # the seconds of CPU time for the cross-check of a short proof
_SECOND_LOOK = 3.0  # the seconds of work for an obligation with all properties in place of its `from`


def prove(
    spec: ir.Spec,
    options: ProofOptions,
    progress: Callable[[ProofProgress], None] = lambda _: None,
    hints: HintCache | None = None,
) -> Verdict:
    """Prove all invariants, lemmas, step properties and liveness properties of a spec as its file declares it.

    The instances are explored, for a limited time, as soon as an obligation may be false. For the network, see
    `for_every_size`. Raises SpecError (Q0901, Q0902) if no property can be turned into obligations, and InvalidProof or
    FalseProof if the kernel or the interpreter rejects the proof.
    `hints` replaces the cache of proofs on disk.
    """
    left_out = items_of(p for p in spec.liveness if p.name in options.left_out)
    spec = spec.without_liveness_properties(options.left_out)
    found = replace(_proof(spec, options, progress, hints)[0], left_out=tuple(left_out))
    return found if options.only else replace(found, agenda=proof_agenda(spec), scope=scope_of(with_total_maps(spec)))


def _proof(
    spec: ir.Spec, options: ProofOptions, progress: Callable[[ProofProgress], None], hints: HintCache | None
) -> tuple[Verdict, Accepted]:
    """The verdict of `prove`, and the kernel's result from which it is made."""
    clock = Stopwatch()
    known = inheritance(spec, options, progress)
    with options.profile.phase("obligations"):
        obligations = planned(
            spec,
            known.proved,
            options.only,
            endless=options.endless,
            in_transit=options.in_transit,
            left_out=options.left_out,
        )
    if refused := _refused(obligations):
        progress(ProofProgress(0, len(obligations.obligations) - len(refused), refused=refused))
    cache = hints or HintCache(directory() if options.cache else None)
    if options.only:
        return _part(obligations, options, cache, progress, clock), Accepted()
    discharger = Discharger(obligations, options, cache)
    starts = Starts(with_total_maps(spec), obligations, cache)
    try:
        with options.profile.phase("witness"):
            has_start = starts.exist({})
        remarks = _Remarking(discharger, starts, has_start)
        results = _run(discharger, obligations, progress, partial(_explore, spec, options), remarks.seek)
    except _False as false:
        return _violated(spec, false.properties, options, clock.seconds), Accepted()
    finally:
        discharger.close()
        cache.save()
    results, rechecks = _for_other_solvers(results, discharger)
    with options.profile.phase("kernel"):
        accepted = accept(obligations, results, known.proofs, _Witnesses(starts, has_start))
    found = verdict(obligations, remarks.on(accepted), results, accepted)
    found = _cut_short(replace(found, seconds=clock.seconds, seed=options.seed), discharger.cut)
    if (not options.portfolio and not accepted.complete) or (options.is_abstract and not accepted.safe):
        return found, accepted
    if not (accepted.complete or found.cut):
        loosely = partial(_loose_proof, spec, options, known, cache, _Witnesses(starts, has_start), progress)
        try:
            found = with_open_ranges(found, obligations, results, loosely)
        except STOPS as stop:
            found = _cut_short(found, cause_of(stop))
    with options.profile.phase("validation"):
        found = _validated(obligations, found, spec, options.seed)
    with options.profile.phase("cross-check"):
        found = _cross_checked(spec, found, obligations.constraints)
    advice = () if obligations.constraints.assumed else _ranking_notes(spec, found, options, obligations.refused.keys())
    return replace(
        found,
        notes=(
            *found.notes,
            *rechecks,
            *known.notes,
            *_network_notes(obligations.spec),
            *delivery_notes(spec),
            *advice,
        ),
    ), accepted


@dataclass
class _Remarking:
    """The search for the remarks. It can take seconds, so the first answers do not wait for it."""

    discharger: Discharger
    starts: Starts
    has_start: bool
    found: Remarks | None = None

    def seek(self) -> None:
        plan, checks = self.discharger.plan, tuple(self.discharger.checks.values())
        with self.discharger.options.profile.phase("witness"):
            self.found = remarks_on(plan, checks, self.starts) if self.has_start else Remarks()

    def on(self, accepted: Accepted) -> Remarks:
        """The remarks. If the proof was cut short before them, a property that it has proved still needs them."""
        if self.found is None and accepted.proved:
            with closing(Discharger(self.discharger.plan, self.discharger.options, HintCache(None))) as self.discharger:
                self.seek()
        return self.found or Remarks()


def _refused(plan: ProofPlan) -> tuple[ObligationResult, ...]:
    refused = (o for o in plan.obligations if o.kind == "refused")
    return tuple(result(Discharged(o, "unknown", reason=plan.refused.get(o.about, ""))) for o in refused)


def _loose_proof(
    spec: ir.Spec,
    options: ProofOptions,
    known: Inherited,
    cache: HintCache,
    witnesses: _Witnesses,
    progress: Callable[[ProofProgress], None],
    kept: Mapping[str, RangeEnds],
) -> tuple[Sequence[Discharged], Accepted]:
    """The results of a proof of safety in which the ranges of some variables have only the `kept` ends."""
    plan = planned(
        spec, known.proved, endless=options.endless, in_transit=options.in_transit, left_out=options.left_out, kept=kept
    )
    liveness = {p.name for p in plan.spec.liveness}
    unexplained = replace(options.budget, shrink=0.0, explore=0.0)
    options = replace(options, timeout=min(options.timeout, _SECOND_LOOK), budget=unexplained, failures=None)
    discharger = Discharger(plan, options, cache)
    of_safety = replace(plan, obligations=tuple(o for o in plan.obligations if o.about not in liveness))
    results = _run(discharger, of_safety, lambda now: progress(replace(now, latest=None)), lambda: None)
    cache.save()
    if discharger.cut:
        raise stop_for(cast(Cause, discharger.cut))
    if options.recheck:
        results, _ = rechecked(results, discharger.writer, options.timeout, options.jobs)
    accepted = accept(plan, results, known.proofs, witnesses)
    if accepted.proved:
        validate(plan, options.seed)
    return results, accepted


@frozen
class _Witnesses:
    starts: Starts
    is_found: bool

    def has_start(self) -> bool:
        return self.is_found

    def lack_of_run(self, property_: ir.Liveness) -> Lack | None:
        from quorate.prove.witness.runs import lack_of_run  # most proofs do not need the search

        return lack_of_run(self.starts, property_)


def _part(
    plan: ProofPlan,
    options: ProofOptions,
    cache: HintCache,
    progress: Callable[[ProofProgress], None],
    clock: Stopwatch,
) -> Verdict:
    """The verdict about some obligations. It calls no property proved, so it needs none of the tests of a proof."""
    brief = replace(options.budget, explore=options.budget.explore / 10)
    discharger = Discharger(plan, replace(options, budget=brief), cache)
    try:
        results = _run(discharger, plan, progress, lambda: None)
    finally:
        cache.save()
    results, remarks = _for_other_solvers(results, discharger)
    found = as_part(verdict(plan, Remarks(), results, Accepted()), options.only)
    notes = (*found.notes, *counting_notes(plan, results), *remarks)
    return _cut_short(replace(found, seconds=clock.seconds, seed=options.seed, notes=notes), discharger.cut)


def _for_other_solvers(
    results: tuple[Discharged, ...], discharger: Discharger
) -> tuple[tuple[Discharged, ...], tuple[str, ...]]:
    """The results and notes after the proved obligations are written and checked again, if the options say so."""
    options = discharger.options
    if options.smt2 is not None:
        _write(options.smt2, results)
    return rechecked(results, discharger.writer, options.timeout, options.jobs) if options.recheck else (results, ())


def inheritance(spec: ir.Spec, options: ProofOptions, progress: Callable[[ProofProgress], None]) -> Inherited:
    """The properties that a spec inherits from the proofs of its abstract specs."""
    endless = options.endless or bool(spec.rankings and unbounded_orders(spec))
    return inherited(spec, partial(_abstract_proof, replace(options, endless=endless), progress))


def _abstract_proof(
    options: ProofOptions, progress: Callable[[ProofProgress], None], abstract: ir.Spec
) -> tuple[Verdict, Accepted]:
    """The verdict about an abstract spec, and the properties that the kernel accepts."""
    smt2 = None if options.smt2 is None else options.smt2 / abstract.name
    options = replace(options, smt2=smt2, only=(), portfolio=True, in_transit=False, left_out=(), hasty=False)
    found, accepted = _proof(abstract, replace(options, is_abstract=True), progress, None)
    if found.cut == "interrupted" or found.cut == "memory":  # the rest of the proof sees if the time is up
        raise stop_for(found.cut)
    return found, accepted


def planned(
    spec: ir.Spec,
    inherited: AbstractSet[str] = frozenset(),
    only: Sequence[str] = (),
    *,
    endless: bool = False,
    in_transit: bool = False,
    left_out: Sequence[str] = (),
    kept: Mapping[str, RangeEnds] | None = None,
    wanted: Callable[[ir.Property], bool] | None = None,
) -> ProofPlan:
    """All obligations of a spec, without the parts that have an unsupported construct.

    For `inherited`, `kept` and `wanted`, see `plan`.
    With `only`, it has the obligations that match these patterns. Raises SpecError (Q0901, Q0902, Q0904) if nothing is
    left to prove. `endless`: no order is known to have a last element.
    """
    spec, constraints = for_every_size(spec, in_transit=in_transit)
    spec = spec.without_liveness_properties(left_out)  # it may have been loaded again
    refusals: list[Refusal] = []
    while True:
        try:
            found = with_liveness(plan(spec, inherited, refusals, wanted or partial(may_select, only), kept))
            found = without_ends(found, {order.name for order in spec.orders}) if endless else with_finite_sets(found)
            found = with_reach(with_counting(found))
            break
        except UntranslatablePart as error:
            if any(new.form == each.form for new in error.refusals for each in refusals):
                raise
            refusals += error.refusals
    if refusals and all(p.name in found.refused for p in spec.provable_claims):
        raise Untranslatable(dict.fromkeys(refusal.why for refusal in refusals))
    found = numbered(replace(found, constraints=constraints))
    return selected(found, only) if only else found


def _cut_short(found: Verdict, cut: Cut) -> Verdict:
    """The verdict with the limit or interrupt that ended the proof. Such a verdict is never "proved"."""
    if not cut:
        return found
    why = cut_text(cut)
    assurance = Assurance.VIOLATED if found.violations else Assurance.INCONCLUSIVE
    return replace(found, assurance=assurance, cut=cut, reason=f"{why}: {found.reason}" if found.reason else why)


def _validated(plan: ProofPlan, found: Verdict, declared: ir.Spec, seed: int) -> Verdict:
    """The verdict, after the interpreter has tested the network and the formulas behind it. Raises FalseProof."""
    if found.assurance is not Assurance.PROVED and all(p.status is not Status.HOLDS for p in found.properties):
        return found
    if plan.spec.has_abstract_network:
        validate_network(plan.constraints.applied(with_total_maps(declared)), plan.spec, seed)
    return with_validation(found, validate(plan, seed))


def with_validation(found: Verdict, validation: Validation) -> Verdict:
    """The verdict with what the validation has covered, and with a note if that is nothing."""
    notes = () if validation.states or validation.steps else ("no state was small enough to validate the formulas in",)
    return replace(found, validation=validation, notes=(*found.notes, *notes))


def _cross_checked(spec: ir.Spec, found: Verdict, constraints: Constraints) -> Verdict:
    """The verdict, after the interpreter has tested the properties that it calls proved. Raises FalseProof.

    The test goes beyond the constraints, where values can leave their ranges.
    """
    holding = {p.name for p in found.properties if p.status is Status.HOLDS}
    if not holding and found.assurance is not Assurance.PROVED:
        return found
    claims = [p for p in spec.properties if p.name in holding - constraints.dependent]
    seconds = max(_CROSS_CHECK, min(found.seconds, sum(o.seconds for o in found.obligations)) / 25)
    if cross_check(spec, claims, seconds, complete=found.assurance is Assurance.PROVED and not constraints.assumed):
        return found
    return replace(found, notes=(*found.notes, "the interpreter did not test this proof: no instance is small enough"))


def _ranking_notes(spec: ir.Spec, found: Verdict, options: ProofOptions, refused: AbstractSet[str]) -> Iterable[str]:
    """Advice for the liveness properties that are not proved, but can be."""
    unproved = {p.name for p in found.properties if p.status is Status.UNKNOWN and not p.vacuous} - refused
    for p in spec.liveness:
        if p.name in unproved and not unsupported(spec, p) and not found.cut:
            from quorate.prove.liveness.advice import ranking_flaw, suggested_ranking

            if flaw := ranking_flaw(spec, p, options.explore):
                yield f"{p.name}: {flaw}"
            if line := suggested_ranking(spec, p, options.total.turn(3 * options.budget.suggest).seconds or 0.0):
                yield f"suggestion for `proof {p.name}`, tested on states of an instance but not proved: `{line}`"
            elif options.budget.suggest:
                is_written = any(ranking.name == p.name for ranking in spec.rankings)
                yield f"{p.name}: no ranking was found" + (" to replace the one in its `proof`" if is_written else "")


class _False(Exception):
    """Properties are false on some instance, whose name is given with each."""

    def __init__(self, properties: tuple[tuple[str, PropertyResult], ...]) -> None:
        self.properties = properties


def _explore(spec: ir.Spec, options: ProofOptions) -> None:
    """Explore the instances. Raises _False if a property is false there."""
    with options.profile.phase("exploration"):
        false = violated(spec, options.explore, options.engine)
    if false:
        raise _False(false)


def _run(
    discharger: Discharger,
    plan: ProofPlan,
    progress: Callable[[ProofProgress], None],
    doubtful: Callable[[], None],
    before_scopes: Callable[[], None] = lambda: None,
) -> tuple[Discharged, ...]:
    """The results of all obligations. Progress is reported after each result, and several times a second."""
    decided, stated = 0, [o for o in plan.obligations if o.kind != "refused"]

    def report(latest: Discharged | None = None) -> None:
        nonlocal decided
        decided += latest is not None
        progress(ProofProgress(decided, len(stated), None if latest is None else result(latest)))

    def again(obligations: list[Obligation]) -> tuple[Discharged, ...]:
        options = replace(discharger.options, timeout=min(discharger.options.timeout, _SECOND_LOOK))
        second = Discharger(plan, options, discharger.cache.hints)
        found = second.run(obligations, waiting=report)
        discharger.cut = second.cut
        return found

    results = discharger.run(stated, report, report, doubtful, before_scopes)
    return reconsidered(plan, results, again) if discharger.options.portfolio and not discharger.cut else results


def _write(target: Path, results: tuple[Discharged, ...]) -> None:
    """Write the SMT-LIB files. Raises SpecError (Q0903) if the directory cannot be written."""
    try:
        target.mkdir(parents=True, exist_ok=True)
        for name, text in files(results):
            (target / name).write_text(text, encoding="utf-8")
    except OSError as error:
        message = f"`{target}` cannot be written: {error.strerror}"
        raise SpecError([Diagnostic("Q0903", message, hint="choose a directory that you can write to")]) from None


def _network_notes(spec: ir.Spec) -> tuple[str, ...]:
    """Notes on how the proof models the network, if the declared one has messages in transit."""
    if not spec.has_abstract_network:
        return ("the proof uses the declared network, with any number of messages in transit",) * spec.has_transit
    if spec.network is not None and spec.network.synchronous:
        return ("the proof lets each message of a round arrive once or more, which includes exactly once",)
    return ("the proof uses the set of all sent messages, which allows all behaviours of the declared network",)


def for_proof(spec: ir.Spec) -> ir.Spec:
    """The spec with the network that proofs use: a monotonic message set, or for rounds the set of current messages.

    Each kind of proof starts from it. Raises SpecError (Q0221) if a private proof changes what is to be proved.
    """
    check_private_proofs(spec)
    return reload_with_warnings(spec, "set").written if spec.has_transit else with_total_maps(spec)


def for_every_size(spec: ir.Spec, *, in_transit: bool = False) -> tuple[ir.Spec, Constraints]:
    """The spec of a proof for every size, whose steps require the constraints that it may assume, and these.

    It keeps the declared network if it reads the messages in transit, or with `in_transit`. If nothing reads them, an
    induction knows nothing about them, and could not use their order or number.
    """
    written = for_proof(spec)
    if in_transit or needs_transit(written):
        written = with_total_maps(spec)
    constraints = constraints_of(written) if spec.instances else Constraints()  # an abstract spec has lost them
    return constraints.applied(written), constraints


def violated(spec: ir.Spec, seconds: float, engine: Engine) -> tuple[tuple[str, PropertyResult], ...]:
    """The safety properties that are false on some instance, with the name of that one. Stops after some `seconds`.

    Liveness is left to the hunt after the proof, since its violation says nothing about the other obligations.
    """
    from quorate.language.passes.claims import without_liveness
    from quorate.search.check import check  # most proofs do not need it
    from quorate.search.problem import Options

    options, provable = (
        Options(budget=Budget(seconds), deadlock=False, threads=1),
        {p.name for p in spec.provable_claims},
    )
    for decl in spec.instances:
        if options.budget.is_late:
            break
        try:
            answer = check(without_liveness(spec), replace(decl, engine=None, view=None), options, engine=engine)
        except SpecError:
            continue  # `check` reports errors of instances; proofs do not depend on them
        if answer.cut == "interrupted":
            raise KeyboardInterrupt
        claimed = (p for p in answer.violations if p.name in provable or p.code == FAILED_ASSERTION)
        false = tuple((decl.name, p) for p in claimed if p.trace is not None)
        if false:
            return false
    return ()


def _violated(
    spec: ir.Spec, false: tuple[tuple[str, PropertyResult], ...], options: ProofOptions, seconds: float
) -> Verdict:
    results = {p.name: p for _, p in false}
    properties = tuple(
        results.get(p.name)
        or PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span), message="no proof was attempted")
        for p in spec.provable_claims
    )
    properties += tuple(p for p in results.values() if p not in properties)  # a failed assertion
    return Verdict(
        spec.name,
        false[0][0],
        "prover",
        Assurance.VIOLATED,
        properties,
        seconds=seconds,
        seed=options.seed,
        graph=ProofGraph(),
        notes=(f"found by exploring the instance {false[0][0]}; no proof was attempted",),
    )
