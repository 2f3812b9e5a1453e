"""A short hunt for a violation of the properties that a proof has left open. No lemma helps against one."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from quorate.failed_proofs.growing import ROUNDS, ShortSearches
from quorate.failed_proofs.spurious import SpuriousSearch, with_spurious_runs
from quorate.failed_proofs.unproved_liveness import liveness_refutation
from quorate.hunt.growing import second_element_advice
from quorate.interpret.replay import place, text
from quorate.language import ir
from quorate.language.analyses.sizes import all_sizes
from quorate.language.analyses.unbounded import given_bounds
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.progress import OnProgress
from quorate.search.reporting.forecast import command_line
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.verdict import Assurance, ObligationResult, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.notes import Note, NoteKind, note_text
from quorate.verdict.proof import SpuriousRun

PATIENCE = 60.0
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
    """The verdict of a proof for every size, or else one with a run that violates a property that it has left open.

    A false lemma may be only a mistake in the proof, so the hunt then continues for the other properties.
    """
    if proof.assurance not in (Assurance.INCONCLUSIVE, Assurance.VIOLATED) or proof.cut:
        return proof
    searches, turn = ShortSearches(spec, proof.seed or 0, threads, progress), budget.turn(PATIENCE)
    try:
        if not proof.violations:
            proof = _refuted(proof, refutation(searches, suspects(spec, proof.obligations), turn))
        if {p.kind for p in proof.violations} == {"lemma"}:
            proof = _refuted(proof, refutation(searches, lost(proof), turn, has_false_lemma=True))
        if not proof.violations:
            real, runs = on_both_networks(SpuriousSearch(searches), proof.obligations, budget.turn(PATIENCE / 4))
            proof = _refuted(with_spurious_runs(proof, runs), real)
        if not proof.violations:
            budget.check_time()
            if found := liveness_refutation(spec, proof, engine, budget, progress):
                return replace(found, seconds=proof.seconds + found.seconds)
    except STOPS as stop:
        return replace(proof, cut=cause_of(stop))
    return proof


def on_both_networks(
    abstract: SpuriousSearch, among: Iterable[ObligationResult], budget: Budget, rounds: int = ROUNDS
) -> tuple[Verdict | None, Mapping[str, SpuriousRun]]:
    """A refutation with more messages in transit than an instance allows, or else the spurious runs.

    The network is not blamed if the declared one also leads to an error. Raises KeyboardInterrupt.
    """
    if (found := abstract.violation(among, budget, rounds)) is None:
        return None, {}
    searches, decl = abstract.declared, found.larger
    if (real := searches.violations(decl, budget, rounds)) is None:
        return None, found.spurious
    return _as_proof(searches, real, decl.only or (), tuple(_notes(searches.spec, found.declared, decl))), {}


def suspects(spec: ir.Spec, obligations: Iterable[ObligationResult]) -> tuple[str, ...]:
    """The safety properties with an open obligation. Only one of these can be the first to become false in a run."""
    open_ = {o.property for o in obligations if o.status is not Status.HOLDS and o.kind != "refused"}
    return tuple(p.name for p in spec.properties if p.kind in _SAFETY and p.name in open_)


def lost(proof: Verdict) -> tuple[str, ...]:
    """The safety properties, other than lemmas, that are not proved."""
    return tuple(p.name for p in proof.properties if p.kind in ("invariant", "step") and p.status is Status.UNKNOWN)


def _refuted(proof: Verdict, found: Verdict | None) -> Verdict:
    """The verdict of the hunt, with the other results of the proof. Their runs are left out: these have other sizes."""
    if found is None:
        return proof
    earlier = {p.name: p for p in proof.properties}
    for p in proof.violations:
        message = "an earlier search found its run, which is not shown"
        earlier[p.name] = PropertyResult(p.name, p.kind, Status.VIOLATED, p.place, message=message)
    properties = tuple(p if p.trace else earlier.get(p.name, p) for p in found.properties)
    return replace(
        found,
        properties=properties,
        seconds=proof.seconds + found.seconds,
        size_limit=proof.size_limit,
        validation=proof.validation,
    )


def refutation(
    searches: ShortSearches, names: Collection[str], budget: Budget, *, has_false_lemma: bool = False
) -> Verdict | None:
    """A verdict of the prover with a run that violates one of these properties, if the hunt finds one in time.

    It hunts in the largest instance, and then in the first one with ever more elements. Raises KeyboardInterrupt.
    """

    def within(declared: ir.InstanceDecl, decl: ir.InstanceDecl, rounds: int = ROUNDS) -> Verdict | None:
        found = searches.violations(decl, budget, rounds)
        return found and _as_proof(searches, found, names, tuple(_notes(searches.spec, declared, decl)))

    if not names or not (usable := searches.declared(names)):
        return None
    largest, first = max(usable, key=lambda decl: sum(size for _, size in decl.sizes)), usable[0]
    if found := within(largest, largest):
        return found
    if found := within(first, larger := searches.grown(first)):
        fewer = (first, *(searches.grown(first, {name: 1}) for name in all_sizes(searches.spec, first)))
        return next(filter(None, (within(first, each) for each in fewer if each != larger)), found)
    further = searches.further(first, at_least_one=has_false_lemma)
    return next(filter(None, (within(first, *each) for each in further)), None)


def _as_proof(
    searches: ShortSearches, found: Verdict, names: Collection[str], notes: tuple[str, ...]
) -> Verdict | None:
    false = {p.name: p for p in found.violations if p.name in names and p.trace is not None}
    if not false:
        return None
    properties = tuple(
        false.get(p.name) or PropertyResult(p.name, p.kind, Status.UNKNOWN, place(p.span))
        for p in searches.spec.provable
    )
    return Verdict(
        found.spec,
        found.instance,
        "prover",
        Assurance.VIOLATED,
        properties,
        sizes=found.sizes,
        seconds=found.seconds,
        seed=searches.seed,
        graph=ProofGraph(),
        notes=notes,
    )


def _notes(spec: ir.Spec, declared: ir.InstanceDecl, decl: ir.InstanceDecl) -> Iterator[str]:
    old, new = ((*all_sizes(spec, each).items(), *each.limits) for each in (declared, decl))
    grown = [each for each in new if each not in old]
    settings = [f"--set={name}={size}" for name, size in (grown if spec.instances else decl.sizes)]
    settings += [f"--set={each.name}={each.most}" for each in given_bounds(spec, decl)]
    command = command_line("hunt", spec, decl.name, settings)
    fact = "a proof failed, and a short hunt found this run"
    yield note_text(Note(NoteKind.OTHER, fact, f"to hunt in the same instance: {command}"))
    for constraint in (each for each in declared.constraints if each not in decl.constraints):
        yield f"this run ignores the instance's constraint `{text(constraint.span)}`; delete it before you hunt"
    yield from second_element_advice(spec, grown)
