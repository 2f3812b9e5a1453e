"""A false lemma is a mistake in a proof, so the other properties may still be provable without it."""

from dataclasses import replace

from quorate.language import ir
from quorate.proof_driver.prover import Observer
from quorate.prove.options import PARTIAL, ProofOptions
from quorate.prove.prove import prove
from quorate.prove.solver.cache import HintCache
from quorate.source import SpecError
from quorate.support.budget import STOPS, cause_of
from quorate.verdict import Status, Verdict


def prove_without_false_lemmas(
    spec: ir.Spec, verdict: Verdict, options: ProofOptions, observer: Observer, hints: HintCache | None
) -> Verdict:
    """Return a verdict that has only false lemmas with the results of a proof without them. It stays violated."""
    if not _has_only_false_lemmas(verdict) or options.only or options.effort.fail_fast:
        return verdict
    from quorate.infer.text.patch import make_patch

    options = replace(options, explore=0.0, effort=PARTIAL).without_explanations().without_stored_failures()
    try:
        rest = make_patch(spec, (), removed=[lemma.name for lemma in verdict.violations]).spec
        proof = prove(rest, options, lambda now: observer.on_obligation(replace(now, latest=None, refused=())), hints)
    except SpecError:  # an instance names the lemma, or a `proof` of a base needs it
        return verdict
    except STOPS as stop:
        return replace(verdict, cut=cause_of(stop))
    return _add_proved_properties(verdict, proof)


def _has_only_false_lemmas(verdict: Verdict) -> bool:
    """Whether runs violate only lemmas, and another property is undecided."""
    is_open = any(result.kind != "lemma" and result.status is Status.UNKNOWN for result in verdict.properties)
    return is_open and {result.kind for result in verdict.violations} == {"lemma"} and not verdict.cut


def _add_proved_properties(verdict: Verdict, proof: Verdict) -> Verdict:
    """Return a verdict with false lemmas, in which each undecided property has its result from another proof.

    The obligations of that proof are left out. So it counts only if it excludes undefined steps, which they would show.
    """
    verdict = replace(verdict, seconds=verdict.seconds + proof.seconds, cut=proof.cut)
    if any(o.kind in ("defined", "range") and o.status is not Status.HOLDS for o in proof.obligations):
        return verdict
    later = {result.name: result for result in proof.properties if result.status is not Status.VIOLATED}
    results = (later.get(x.name, x) if x.status is Status.UNKNOWN and not x.trace else x for x in verdict.properties)
    notes = tuple(dict.fromkeys([*verdict.notes, *proof.notes]))
    return replace(
        verdict, properties=tuple(results), notes=notes, size_limit=proof.size_limit, validation=proof.validation
    )
