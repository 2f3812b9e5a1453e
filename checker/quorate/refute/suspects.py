"""A short hunt for a violation of the properties that a proof has left open. No lemma helps against one."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from quorate.hunt.growing import second_element_advice
from quorate.interpret.spans import span_place, span_text
from quorate.language import ir
from quorate.language.analyses.sizes import all_sizes
from quorate.language.analyses.unbounded_types import instance_type_bounds
from quorate.refute.growing import ROUNDS, ShortSearches
from quorate.refute.spurious import SpuriousSearch, with_spurious_runs
from quorate.refute.unproved_liveness import find_liveness_refutation
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.verdict import Assurance, ObligationResult, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.check import ERROR_NAMES
from quorate.verdict.notes import Note, note_text
from quorate.verdict.proof import SpuriousRun

MAX_HUNT_SECONDS = 60.0
"""The seconds after which the hunt is given up, for a spec whose single steps are very slow."""

_SAFETY = ("invariant", "lemma", "step")


def with_hunt(
    spec: ir.Spec,
    proof: Verdict,
    budget: Budget,
    threads: int | None = None,
    progress: OnProgress = None,
    *,
    engine: Engine = INTERPRETER,
) -> Verdict:
    """Hunt for a violation of the properties that a proof has left open, and return its verdict or else the proof's.

    A false lemma may be only a mistake in the proof, so the hunt then continues for the other properties.
    """
    if proof.assurance not in (Assurance.INCONCLUSIVE, Assurance.VIOLATED) or proof.cut:
        return proof
    searches, turn = ShortSearches(spec, proof.seed or 0, threads, progress), budget.sub_budget(MAX_HUNT_SECONDS)
    try:
        if not proof.violations:
            proof = _merge_refutation(
                proof, find_refutation(searches, suspected_properties(spec, proof.obligations), turn)
            )
        if {p.kind for p in proof.violations} == {"lemma"}:
            proof = _merge_refutation(
                proof, find_refutation(searches, unproved_properties(proof), turn, has_false_lemma=True)
            )
        if not proof.violations:
            real, runs = search_both_networks(
                SpuriousSearch(searches), proof.obligations, budget.sub_budget(MAX_HUNT_SECONDS / 4)
            )
            proof = _merge_refutation(with_spurious_runs(proof, runs), real)
        if not proof.violations:
            budget.check_time()
            if (refuted := find_liveness_refutation(spec, proof, engine, budget, progress)) is not None:
                return replace(refuted, seconds=proof.seconds + refuted.seconds)
    except STOPS as stop:
        return replace(proof, cut=cause_of(stop))
    return proof


def search_both_networks(
    abstract: SpuriousSearch, among: Iterable[ObligationResult], budget: Budget, rounds: int = ROUNDS
) -> tuple[Verdict | None, Mapping[str, SpuriousRun]]:
    """Return a refutation with more messages in transit than an instance allows, or else the spurious runs.

    The network is not blamed if the declared one also leads to an error. Raises KeyboardInterrupt.
    """
    if (violation := abstract.find_violation(among, budget, rounds)) is None:
        return None, {}
    searches, decl = abstract.declared, violation.larger
    if (real := searches.find_violation(decl, budget, rounds)) is None:
        return None, violation.spurious
    return _as_prover_verdict(
        searches, real, decl.only or (), tuple(_refutation_notes(searches.spec, violation.declared, decl))
    ), {}


def suspected_properties(spec: ir.Spec, obligations: Iterable[ObligationResult]) -> tuple[str, ...]:
    """Return the safety properties with an open obligation.

    Only one of these can be the first to become false in a run.
    """
    open_ = {o.property for o in obligations if o.status is not Status.HOLDS and o.kind != "refused"}
    return tuple(p.name for p in spec.properties if p.kind in _SAFETY and p.name in open_)


def unproved_properties(proof: Verdict) -> tuple[str, ...]:
    """Return the safety properties, other than lemmas, that are not proved."""
    return tuple(p.name for p in proof.properties if p.kind in ("invariant", "step") and p.status is Status.UNKNOWN)


def _merge_refutation(proof: Verdict, hunted: Verdict | None) -> Verdict:
    """Return the verdict of the hunt, with the other results of the proof.

    The runs of those results are left out, because they have other sizes.
    """
    if hunted is None:
        return proof
    earlier = {p.name: p for p in proof.properties}
    for p in proof.violations:
        message = "an earlier search found its run, which is not shown"
        earlier[p.name] = PropertyResult(p.name, p.kind, Status.VIOLATED, p.place, message=message)
    properties = tuple(p if p.trace else earlier.get(p.name, p) for p in hunted.properties)
    return replace(
        hunted,
        properties=properties,
        seconds=proof.seconds + hunted.seconds,
        size_limit=proof.size_limit,
        validation=proof.validation,
    )


def find_refutation(
    searches: ShortSearches,
    names: Collection[str],
    budget: Budget,
    *,
    has_false_lemma: bool = False,
    or_undefined: bool = False,
) -> Verdict | None:
    """Return a verdict of the prover with a run that violates one of these properties, if the hunt finds one in time.

    It hunts in the largest instance, and then in the first one with ever more elements. With `or_undefined`, a false
    assertion or an undefined operation counts too. Raises KeyboardInterrupt.
    """

    def within(declared: ir.InstanceDecl, decl: ir.InstanceDecl, rounds: int = ROUNDS) -> Verdict | None:
        if (verdict := searches.find_violation(decl, budget, rounds)) is None:
            return None
        return _as_prover_verdict(searches, verdict, wanted, tuple(_refutation_notes(searches.spec, declared, decl)))

    wanted = (*names, ERROR_NAMES["undefined"]) if or_undefined else names
    if not wanted or not (usable := searches.usable_instances(names)):
        return None
    largest, first = max(usable, key=lambda decl: sum(size for _, size in decl.sizes)), usable[0]
    if (verdict := within(largest, largest)) is not None:
        return verdict
    if (verdict := within(first, larger := searches.grow_instance(first))) is not None:
        fewer = (first, *(searches.grow_instance(first, {name: 1}) for name in all_sizes(searches.spec, first)))
        verdicts = (within(first, smaller) for smaller in fewer if smaller != larger)
        return next((each for each in verdicts if each is not None), verdict)
    further = searches.larger_instances(first, at_least_one=has_false_lemma)
    verdicts = (within(first, *instance_and_rounds) for instance_and_rounds in further)
    return next((each for each in verdicts if each is not None), None)


def _as_prover_verdict(
    searches: ShortSearches, verdict: Verdict, names: Collection[str], notes: tuple[str, ...]
) -> Verdict | None:
    """Return the violations of these properties as a verdict of the prover, or None if there are none."""
    violated = {p.name: p for p in verdict.violations if p.name in names and p.trace is not None}
    if not violated:
        return None
    properties = tuple(
        violated.get(p.name) or PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span))
        for p in searches.spec.provable_claims
    )
    properties += tuple(p for p in violated.values() if p.is_error)
    return Verdict(
        verdict.spec,
        verdict.instance,
        "prover",
        Assurance.VIOLATED,
        properties,
        sizes=verdict.sizes,
        seconds=verdict.seconds,
        seed=searches.seed,
        graph=ProofGraph(),
        notes=notes,
    )


def _refutation_notes(spec: ir.Spec, declared: ir.InstanceDecl, decl: ir.InstanceDecl) -> Iterator[str]:
    """Yield notes on how to repeat the hunt, and on how its instance differs from the declared one."""
    old, new = ((*all_sizes(spec, instance).items(), *instance.limits) for instance in (declared, decl))
    grown = [size for size in new if size not in old]
    settings = [f"--set={name}={size}" for name, size in (grown if spec.instances else decl.sizes)]
    settings += [f"--set={bound.name}={bound.most}" for bound in instance_type_bounds(spec, decl)]
    command = command_line("hunt", spec, decl.name, settings)
    fact = "a proof failed, and a short hunt found this run"
    yield note_text(Note(fact, f"to hunt in the same instance: {command}"))
    for constraint in (formula for formula in declared.constraints if formula not in decl.constraints):
        yield f"this run ignores the instance's constraint `{span_text(constraint.span)}`; delete it before you hunt"
    yield from second_element_advice(spec, grown)
