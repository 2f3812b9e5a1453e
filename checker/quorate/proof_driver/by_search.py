"""The proof of a module without constants by a complete search. Such a module has only one instance."""

from contextlib import suppress
from dataclasses import replace
from math import inf

from quorate.check.checker import Method
from quorate.check.modules import ModuleInstance
from quorate.proof_driver.prover import NO_OBSERVER, Observer
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import Audit, ProofOptions
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.support.plurals import count
from quorate.tla.loading import LoadedModule, read_configuration
from quorate.tla.mistakes import MISTAKE_CODES
from quorate.tla.proof_mapping.fixed_constants import has_search_sections
from quorate.tla.proof_mapping.needed_facts import describe_unstated_facts
from quorate.tla.reporting.weak_claims import with_weak_claims
from quorate.tla.request import ForCheck
from quorate.tla.values.forms import ModelValue
from quorate.verdict import Assurance, Outcome, ProofGraph, ProofScope, Status, Verdict
from quorate.verdict.agenda import WHOLE_PROOF, Item, Topic

_MAX_STATES, _MAX_DEPTH, _MAX_SECONDS = 1_000_000, 2_000, 60.0
"""Limits that end the search of an infinite module soon, so that the prover gets it. The time includes compiling."""
_OPEN_LIVENESS = "the search has not confirmed the liveness, which may be false: run `quorate check`"


def may_prove_by_search(module: LoadedModule, options: ProofOptions) -> bool:
    """Return whether a module has one instance, and nothing asks for induction."""
    request = module.request
    asks_for_solver = request.lemmas or request.is_saved or options.only or options.audit != Audit()
    if asks_for_solver or module.dropped or not _names_only_model_values(module):
        return False
    return not has_search_sections(read_configuration(request))


def prove_by_search(
    proof: ModuleTranslation, options: ProofOptions, observer: Observer = NO_OBSERVER
) -> Verdict | None:
    """Return the proof if one search covers all behaviours of the module, with its liveness if that holds, or None."""
    if not may_prove_by_search(proof.module, options):
        return None
    is_open = proof.has_liveness and proof.runs.translation.unproved
    if is_open and (verdict := _search_all(proof, options, observer, liveness=True)) is not None:
        return verdict
    if proof.is_evidently_inductive(options, observer):
        return None  # the prover is quick, and needs no compiler
    verdict = _search_all(proof, options, observer, liveness=False)
    return replace(verdict, notes=(*verdict.notes, _OPEN_LIVENESS)) if verdict is not None and is_open else verdict


def _search_all(
    proof: ModuleTranslation, options: ProofOptions, observer: Observer, *, liveness: bool
) -> Verdict | None:
    request = replace(proof.request, purpose=ForCheck(), expected=())
    request = replace(request, without=(*request.without, *(word.text for word in proof.module.model.config.possible)))
    limits = search_limits(options)
    with suppress(SpecError), limits.budget.suppress_own_stop():
        instance = ModuleInstance(request)
        instance.require_unchanged(proof.sources)
        if instance.module.stale_translations or not instance.is_direct_and_pure():
            return None
        searched = instance.check(limits, lambda _: observer.tick(), Method(liveness=liveness, may_hunt=False)).verdict
        if searched.cut == "interrupted":
            raise KeyboardInterrupt
        skipped = {x.name for x in instance.undecided_results(limits) if x.kind == "liveness" and not liveness}
        may_be_unsound = any(warning.code not in MISTAKE_CODES for warning in instance.warnings)
        if _is_complete(searched) and skipped <= proof.runs.translation.unproved.keys() and not may_be_unsound:
            verdict = _as_proof(searched, instance, proof)
            if liveness:
                return with_weak_claims(verdict, proof.module)
            return proof.verdict_translator().add_unproved_liveness(verdict, is_open=proof.has_liveness)
    return None


def search_limits(options: ProofOptions) -> Options:
    """Return the options for a search that is a part of a proof."""
    budget = options.total.sub_budget(min(_MAX_SECONDS, (options.total.seconds_left or inf) / 2))
    return Options(_MAX_DEPTH, budget, deadlock=False, threads=options.jobs, symmetry=False, states=_MAX_STATES)


def _names_only_model_values(module: LoadedModule) -> bool:
    """Whether each setting is like `Nil = Nil`, for a declared constant."""
    model = module.model
    return not model.replaced_definitions and all(x.value == ModelValue(x.name.text) for x in model.config.settings)


def _is_complete(searched: Verdict) -> bool:
    """Whether the search has visited all states, of which there are some, and each property holds in them."""
    is_exhaustive = searched.assurance is searched.error_free is Assurance.EXHAUSTIVE and not searched.census.frontier
    is_limited = searched.cut or searched.depth_bound is not None or searched.depth_limit
    holds = searched.outcome is Outcome.PASSED and {x.status for x in searched.properties} == {Status.HOLDS}
    is_qualified = any(x.kind == "liveness" for x in searched.qualified)  # such as a vacuous property
    return is_exhaustive and holds and not (is_limited or is_qualified) and searched.census.states > 0


def _as_proof(searched: Verdict, instance: ModuleInstance, proof: ModuleTranslation) -> Verdict:
    module, states = instance.module, count(searched.census.states, "state")
    config = module.model.config
    names = ", ".join(setting.name.text for setting in config.settings)
    scope = ProofScope(
        (f"the only one: no constant has a size or a number, and a search has visited all its {states}",),
        (),
        (),
        (*[f"{names}: different from all other values"] * bool(names), "CHOOSE and CASE decide as in TLC"),
        (*proof.module.dropped_checks, *sorted(module.checked_names.intersection(instance.request.without))),
    )
    translation = proof.runs.translation
    if any(result.kind == "liveness" for result in searched.properties):  # the translation has not seen its comparisons
        translation.parameters.fix_evaluated(translation.model.settings)
    unstated = " and ".join(describe_unstated_facts(translation, {}))
    return Verdict(
        searched.spec,
        "every size",
        "prover",
        Assurance.PROVED,
        searched.properties,
        seconds=searched.seconds,
        graph=ProofGraph(),
        notes=searched.notes,
        agenda=(*(Item(Topic.PROPERTY, x.name, x.place) for x in searched.properties), WHOLE_PROOF),
        scope=scope,
        size_limit=unstated and f"it assumes {unstated}",
    )
