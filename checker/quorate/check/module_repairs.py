"""Finds the assumptions and the lemmas that the proof of a module lacks.

The search for lemmas runs on the translation, with constants like the configured ones. The module is then proved with
the text of the lemmas, and with the assumptions that these seem to need. So no verdict rests on the search or on the
printer.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from functools import partial
from itertools import count
from typing import Literal, TypeAlias

from quorate.check.algorithms import decide_with_algorithm
from quorate.check.exhaustive_proofs import prove_by_search
from quorate.check.module_answers import (
    TranslationCorrected,
    translate_checkpoint,
    translate_result,
    verdict_without_repair,
)
from quorate.check.module_proofs import ModuleProof, Tick, is_refuted, is_safety_proved, no_tick
from quorate.check.weaker_assumptions import propose_weaker_assumptions
from quorate.language import ir
from quorate.language.load import reload_with_warnings
from quorate.prove.missing_intersections import missing_intersections
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped, Stopwatch
from quorate.support.cache_directory import directory
from quorate.tla.proofs.assumptions import (
    Proposal,
    propose_conjuncts,
    propose_fixed_factors,
    propose_orders,
    propose_signs,
)
from quorate.tla.proofs.saved import Additions
from quorate.tla.request import ModuleOptions
from quorate.verdict import Assurance, Status, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import NewLemma, ProofRepair
from quorate.verdict.translations import UNCHECKED_ALGORITHM

Stage: TypeAlias = Literal["checking", "proving", "weakening"]
LemmaSearch: TypeAlias = Callable[[ir.Spec, Callable[[ProofRepair], ProofRepair] | None], ProofRepair]
"""Finds the lemmas of a translation. With a function that translates its results so far, it may show these."""
_EnterStage: TypeAlias = Callable[[Stage], AbstractContextManager[Tick]]

_TRIAL_SECONDS = 2.0  # of work for each obligation of a proof that may fail
_PARTIAL_SECONDS = 30.0  # the most for a proof with the lemmas of an unfinished search
_LIBRARY_OPERATORS = {
    "Integers": r"\bInt\b|(?<![\w)\]] )-\s*[\w(]",
    "Naturals": r"\bNat\b|\.\.|\\div|[+*%]| (?:[<>]=?|-) ",
    "Sequences": r"\b(?:Seq|Len|Head|Tail|Append|SubSeq|SelectSeq)\b|\\o\b",
    "FiniteSets": r"\b(?:Cardinality|IsFiniteSet)\b",
    "TLC": r":>|@@",
}


def repair_module(
    proof: ModuleProof,
    options: ProofOptions,
    search: LemmaSearch,
    enter: _EnterStage = lambda _: nullcontext(no_tick),
) -> ProofRepair:
    """Return what the module lacks. Raises SpecError and Stopped."""
    with enter("checking") as tick:
        if searched := prove_by_search(proof, options, tick):
            return ProofRepair(searched, proof.sources[0].text, seconds=searched.seconds)

    def search_silently(spec: ir.Spec, _: object) -> ProofRepair:
        return search(spec, None)  # an early answer would be about only the algorithm, or only its translation

    def decide(subject: ModuleProof, total: Budget) -> ProofRepair:
        own_search = search_silently if proof.module.stale_translations else search
        return _find_widest_repair(subject, replace(options, total=total), own_search, enter)

    repair = decide_with_algorithm(proof.module, proof, proof.make_algorithm_proof, decide, options.total)
    if repair.repaired is None or not proof.module.stale_translations:
        return repair
    with enter("proving") as tick:
        return _confirm_with_algorithm(proof, repair, options, tick)


def _confirm_with_algorithm(proof: ModuleProof, repair: ProofRepair, options: ProofOptions, tick: Tick) -> ProofRepair:
    """Return a repair of an algorithm or of its stale translation if it proves both, and else only its candidates."""
    bodies = [lemma.text.partition("\n")[2] for lemma in repair.lemmas]
    verdict = replace(repair.verdict, reason="no repair proves both the algorithm and its translation")
    if repair.proved:
        with suppress(SpecError):
            repaired = proof.with_formulas(assumptions=repair.assumptions, lemmas=bodies)
            if (both := repaired.prove(options, tick, has_liveness=False)).assurance is Assurance.PROVED:
                return replace(repair, repaired=both)
            if is_refuted(both):
                verdict = both
            elif both.reason.startswith(UNCHECKED_ALGORITHM):
                verdict = replace(verdict, reason=f"{both.reason}, although the repair proves its translation")
    candidates = (*repair.candidates, *repair.assumptions, *(" ".join(body.split()) for body in bodies))
    return replace(repair, verdict=verdict, repaired=None, lemmas=(), assumptions=(), candidates=candidates)


def _find_widest_repair(
    proof: ModuleProof, options: ProofOptions, search: LemmaSearch, enter: _EnterStage
) -> ProofRepair:
    """Search for a repair, or else prove with the configured sets. After a false lemma or a refusal, search there."""
    if not proof.has_identifier_sorts:
        return _find_assumptions_and_lemmas(proof, options, search, enter)
    clock = Stopwatch()
    with enter("checking") as tick, suppress(SpecError):
        if proof.with_configured_sets().is_evidently_inductive(options, tick):
            return ProofRepair(proof.prove_as_read(options, tick), proof.sources[0].text, seconds=clock.seconds)
    try:
        wide = _find_assumptions_and_lemmas(proof, options, search, enter)
    except SpecError:
        return _find_assumptions_and_lemmas(proof.with_configured_sets(), options, search, enter)
    is_refused = any(result.code == UNSUPPORTED and result.kind != "liveness" for result in wide.verdict.properties)
    if is_refuted(wide.verdict) or wide.verdict.cut or is_safety_proved(wide.repaired or wide.verdict):
        return wide
    with suppress(SpecError, Stopped):
        if wide.verdict.violations or is_refused or proof.runs.translation.abstracted:
            narrow = _find_assumptions_and_lemmas(proof.with_configured_sets(), options, search, enter)
        else:
            with enter("proving") as tick:
                verdict = proof.with_configured_sets().prove_once(replace(options, explore=0.0, hasty=True), tick)
            narrow = ProofRepair(verdict, proof.sources[0].text)
        is_proved = is_safety_proved(narrow.repaired or narrow.verdict)
        if is_proved and (refuted := proof.find_refutation(options)):
            return ProofRepair(refuted, proof.sources[0].text, seconds=clock.seconds)
        if is_proved or (narrow.verdict.cut and not wide.repaired):
            return replace(narrow, seconds=clock.seconds)
    return wide


def _find_assumptions_and_lemmas(
    proof: ModuleProof, options: ProofOptions, search: LemmaSearch, enter: _EnterStage
) -> ProofRepair:
    """Search for a repair, and again with more assumptions while other constants than the configured ones prevent it.

    A later search counts only if it proves safety, or finds a run with constants that are more like those.
    """
    clock = Stopwatch()
    with enter("checking"):
        proposals = [*_first_proposals(proof)]
    best = latest = _find_repair(proof, proposals, options, search, enter)
    while more := [proposal for proposal in _further_proposals(proof, latest) if proposal not in proposals]:
        proposals += more
        with suppress(SpecError):
            latest = _find_repair(proof, proposals, options, search, enter)
        if is_safety_proved(latest.repaired or latest.verdict):
            return replace(_with_excluded_run(latest, best.verdict), seconds=clock.seconds)
        if is_refuted(latest.verdict) or latest.verdict.cut == "interrupted":
            best = latest
    return replace(best, seconds=clock.seconds)


def _first_proposals(proof: ModuleProof) -> Iterator[Proposal]:
    with proof.errors_in_module():
        yield from dict.fromkeys((*propose_signs(proof.runs), *propose_conjuncts(proof.runs, proof.module)))
        yield from (Proposal(proof.verdict_translator().formula_in_tla(x)) for x in missing_intersections(proof.spec))


def _further_proposals(proof: ModuleProof, repair: ProofRepair) -> Iterator[Proposal]:
    """Yield the orders that exclude a violation. Numbers are fixed only without one, since that would hide most."""
    verdict = repair.repaired or repair.verdict
    if is_refuted(verdict):
        yield from propose_orders(proof.runs, dict(verdict.sizes))
    elif not (verdict.cut or verdict.violations or is_safety_proved(verdict)):
        yield from propose_fixed_factors(proof.runs)


def _with_excluded_run(repair: ProofRepair, earlier: Verdict) -> ProofRepair:
    """Return the repair with a note on the violation that an earlier search has found, if there is one."""
    if repair.repaired is None or not is_refuted(earlier):
        return repair
    names = ", ".join(result.name for result in earlier.violations)
    note = f"without the assumptions, a run with {' and '.join(earlier.unconfigured)} violates {names}"
    return replace(repair, repaired=replace(repair.repaired, notes=(*repair.repaired.notes, note)))


def _find_repair(
    proof: ModuleProof,
    proposals: Sequence[Proposal],
    options: ProofOptions,
    search: LemmaSearch,
    enter: _EnterStage,
) -> ProofRepair:
    """Search for lemmas under all proposed assumptions, and prove the module with them and with the needed ones."""
    with enter("checking") as tick:
        assumed = proof.with_formulas(assumptions=[proposal.formula for proposal in proposals])
    repair = _search_lemmas(assumed, options, search, enter)
    with assumed.errors_in_module():
        unrepaired = translate_result(repair, assumed)
        clauses = _new_clauses(repair, assumed)
    if repair.false_lemmas or not (repair.repaired or repair.proved):
        return unrepaired
    lines = assumed.verdict_translator().printer.conjunction(clauses)
    prover = _RepairProver(proof, lines, replace(options, hasty=repair.proved), derives=bool(repair.proofs))
    verdict, assumptions = None, assumed.request.assumptions
    if repair.repaired and repair.is_unfinished:
        with suppress(Stopped, SpecError), enter("proving") as tick:
            verdict = prover.prove(assumptions, partial_proof_options(options), tick)
        if verdict and is_refuted(verdict):
            return replace(unrepaired, verdict=verdict)
        if not (verdict and has_proved_lemmas(verdict, prover.lemmas)):
            return unrepaired
        verdict = replace(verdict, cut=repair.verdict.cut or verdict.cut)
        texts = tuple(map(assumed.verdict_translator().formula_in_tla, repair.proved_clauses))
        return replace(_with_repair(unrepaired, verdict, prover.lemmas, assumptions), proved_clauses=texts)
    with suppress(Stopped, SpecError), enter("weakening") as tick:
        for weaker in propose_weaker_assumptions(assumed, repair, proposals, prover.brief, prover.hints, tick):
            if verdict := prover.try_assumptions(weaker, tick):
                assumptions = weaker
                break
    with enter("proving") as tick:
        if not (verdict or repair.repaired):
            verdict = assumed.adopt_verdict(repair.verdict, options, tick, has_liveness=False if proposals else None)
        try:
            verdict = verdict or prover.prove(assumptions, prover.options, tick)
        except SpecError as error:
            if not clauses:
                raise
            texts = tuple(map(assumed.verdict_translator().printer.text, clauses))
            return replace(unrepaired, candidates=texts, unreadable=error.diagnostics[0].message)
    if is_refuted(verdict):
        return replace(unrepaired, verdict=verdict)
    if not (prover.lemmas or assumptions):
        return replace(unrepaired, verdict=verdict, candidates=())
    return _with_repair(unrepaired, verdict, prover.lemmas, assumptions)


def _search_lemmas(assumed: ModuleProof, options: ProofOptions, search: LemmaSearch, enter: _EnterStage) -> ProofRepair:
    """Search in the translation, and again if its comparison with the module corrects it."""
    translate = partial(translate_checkpoint, assumed=assumed)
    while True:
        with enter("checking") as tick:
            assumed.drop_range_guesses(options, tick)
        with suppress(TranslationCorrected):
            return search(assumed.spec, translate)


def _with_repair(
    unrepaired: ProofRepair, verdict: Verdict, lemmas: tuple[NewLemma, ...], assumptions: Sequence[str]
) -> ProofRepair:
    without = verdict_without_repair(verdict)
    return replace(unrepaired, verdict=without, repaired=verdict, lemmas=lemmas, assumptions=(*assumptions,))


def partial_proof_options(options: ProofOptions) -> ProofOptions:
    """Return the options for a proof that is known to fail, and should show all that it can."""
    timeout, total = min(options.timeout, _TRIAL_SECONDS), Budget(_PARTIAL_SECONDS, options.total.memory)
    budget = replace(options.budget, explore=0.0, suggest=0.0)
    return replace(
        options, timeout=timeout, total=total, explore=0.0, budget=budget, hasty=True, finds_inductive_part=True
    )


def has_proved_lemmas(verdict: Verdict, lemmas: Sequence[NewLemma]) -> bool:
    """Return whether these lemmas hold. Unless they have their names in the verdict, all lemmas must."""
    rows = [result for result in verdict.properties if result.kind == "lemma"]
    named = [result for result in rows if result.name in {lemma.name for lemma in lemmas}]
    return {result.status for result in named or rows} == {Status.HOLDS}


def _new_clauses(repair: ProofRepair, assumed: ModuleProof) -> list[ir.Expr]:
    """Return the clauses of the lemmas that the search has added to the translation."""
    names = {lemma.name for lemma in repair.lemmas}
    properties = reload_with_warnings(assumed.spec, "declared", repair.text).written.properties if names else ()
    return [clause for claim in properties if claim.name in names for clause in claim.clauses]


class _RepairProver:
    """Proves a module with the lines of new lemmas. Only if it `derives`, an invariant can follow from others."""

    def __init__(self, proof: ModuleProof, lines: Sequence[str], options: ProofOptions, *, derives: bool) -> None:
        self._proof, self.options, self._derives = proof, options, derives
        self._bodies = ["\n".join(f"    {line}" for line in lines)] if lines else []
        self.lemmas = tuple(_define_lemmas(proof, self._bodies, ()))
        self.hints = HintCache(directory() if options.cache else None)
        unexplained = replace(options.budget, shrink=0.0, explore=0.0, suggest=0.0)
        self.brief = replace(options, timeout=min(options.timeout, _TRIAL_SECONDS), explore=0.0, budget=unexplained)

    def prove(self, assumptions: Sequence[str], options: ProofOptions, tick: Tick) -> Verdict:
        """Return the verdict with the lemmas and these assumptions. Without any, it has the liveness properties."""
        proof = self._proof.with_formulas(assumptions=assumptions, lemmas=self._bodies)
        has_liveness = None if proof is self._proof else False
        return proof.prove_once(options, tick, has_liveness=has_liveness, hints=self.hints, derives=self._derives)

    def try_assumptions(self, assumptions: Sequence[str], tick: Tick) -> Verdict | None:
        """Return the verdict of a `brief` proof with these assumptions, if it succeeds."""
        with suppress(SpecError):
            if (verdict := self.prove(assumptions, self.brief, tick)).cut == "interrupted":
                raise KeyboardInterrupt
            if verdict.assurance is Assurance.PROVED or (verdict.unprovable and is_safety_proved(verdict)):
                return verdict
        return None


def _define_lemmas(proof: ModuleProof, bodies: Sequence[str], taken: Sequence[str]) -> Iterator[NewLemma]:
    """Yield a definition for each body, with a name that is neither in the module nor `taken`."""
    words = {*proof.runs.translation.model.order.words, *taken}
    names = (word for n in count(1) if (word := f"Lemmas{n if n > 1 else ''}") not in words)
    return (NewLemma(name, f"{name} ==\n{body}") for body, name in zip(bodies, names, strict=False))


def additions_to_save(proof: ModuleProof, repair: ProofRepair, choice: ModuleOptions) -> Additions:
    """Return what a saved proof must add: the repair, and the lemmas and options of the command line.

    Those of the settings are not saved.
    """
    model, given = proof.runs.translation.model, choice.lemmas
    named = [lemma.strip() for lemma in given if model.has_definition(lemma.strip())]
    formulas = (lemma for lemma in given if lemma.strip() not in named)
    bodies = [re.sub(r"(?m)^", "    ", formula.rstrip()) for formula in formulas]
    lemmas = [*_define_lemmas(proof, bodies, [lemma.name for lemma in repair.lemmas]), *repair.lemmas]
    assumptions = "\n".join(f"ASSUME {formula}" for formula in repair.assumptions)
    declarations = [*filter(None, [assumptions]), *(lemma.text for lemma in lemmas)]
    libraries = _missing_libraries(proof, "\n".join(declarations))
    return Additions(libraries, declarations, replace(choice, lemmas=[*named, *(lemma.name for lemma in lemmas)]))


def _missing_libraries(proof: ModuleProof, text: str) -> list[str]:
    """Return the standard modules whose operators a text uses, unless the module extends them or has their names."""
    model = proof.runs.translation.model
    extended = {base.name for base in model.modules.bases(model.modules.root)}
    extended |= {"Naturals"} if "Integers" in extended else set()
    return [
        name
        for name, pattern in _LIBRARY_OPERATORS.items()
        if name not in extended and any(not model.has_definition(word) for word in re.findall(pattern, text))
    ]
