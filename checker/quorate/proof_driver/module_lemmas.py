"""Finds the assumptions and the lemmas that the proof of a TLA+ module lacks.

The search for lemmas runs on the module's translation to a spec. It assumes *proposals*: formulas about the constants
that the configuration satisfies, such as `N >= 1`. The lemmas are then printed as TLA+, and the module is proved again
with that text and with the proposals that seem needed. So a bug in the search or the printer cannot give a false proof.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import count

from quorate.infer.guesses import rewrite_as_found
from quorate.language import ir
from quorate.language.load import reload_with_warnings
from quorate.proof_driver.lemma_search import LemmaSearch
from quorate.proof_driver.module_answers import (
    TranslationCorrected,
    translate_checkpoint,
    translate_result,
    verdict_without_repair,
)
from quorate.proof_driver.prover import Observer
from quorate.proof_driver.translation import ModuleTranslation, is_refuted, is_safety_proved
from quorate.proof_driver.weaker_assumptions import propose_weaker_assumptions
from quorate.prove.missing_intersections import missing_intersections
from quorate.prove.options import PARTIAL, TRIAL, ProofOptions
from quorate.prove.solver.cache import HintCache
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped, Stopwatch
from quorate.support.cache_directory import directory
from quorate.support.frozen import frozen
from quorate.tla.proof_mapping.assumptions import (
    Proposal,
    propose_conjuncts,
    propose_fixed_factors,
    propose_orders,
    propose_signs,
)
from quorate.verdict import Status, Verdict
from quorate.verdict.repair import NewLemma, ProofRepair

_TRIAL_SECONDS = 2.0  # of work for each obligation of a proof that may fail
_PARTIAL_SECONDS = 30.0  # the most for a proof with the lemmas of an unfinished search


@frozen
class ModuleLemmaSearch:
    """The search for the lemmas and assumptions of a module.

    `shows_checkpoints`: whether the observer gets what is proved so far, while the search runs.
    `guesses`: the names of definitions that are candidates. A repair has those that it uses among its properties.
    """

    search: LemmaSearch
    shows_checkpoints: bool
    guesses: Sequence[str] = ()

    @property
    def observer(self) -> Observer:
        return self.search.observer

    def run(self, proof: ModuleTranslation, options: ProofOptions) -> ProofRepair:
        """Search for lemmas, and repeat with more assumptions about the constants while the proof fails.

        The result of a later search replaces the earlier one only if it proves safety, finds a violation, or is
        interrupted.
        """
        clock = Stopwatch()
        with self.observer.stage("checking", options.total):
            proposals = [*first_proposals(proof)]
        best = latest = self._search_and_prove(proof, proposals, options)
        while more := [proposal for proposal in _further_proposals(proof, latest) if proposal not in proposals]:
            proposals += more
            with suppress(SpecError):
                latest = self._search_and_prove(proof, proposals, options)
            if is_safety_proved(latest.final_verdict):
                return replace(_with_excluded_run(latest, best.verdict), seconds=clock.seconds)
            if is_refuted(latest.verdict) or latest.verdict.cut == "interrupted":
                best = latest
        return replace(best, seconds=clock.seconds)

    def _search_and_prove(
        self, proof: ModuleTranslation, proposals: Sequence[Proposal], options: ProofOptions
    ) -> ProofRepair:
        """Search under all proposed assumptions, and prove the module with the lemmas and the needed assumptions."""
        observer = self.observer
        with observer.stage("checking", options.total):
            assumed = proof.with_formulas(assumptions=[x.formula for x in proposals], lemmas=self.guesses)
        repair = self._search_in_translation(assumed, options)
        with assumed.errors_in_module():
            unrepaired = translate_result(repair, assumed)
            used, clauses = self._find_used_guesses(new_clauses(repair, assumed), assumed)
        false = [lemma.name for lemma in unrepaired.false_lemmas if lemma.name in proof.module.lemmas]
        if len(false) < len(repair.false_lemmas) or (repair.repaired is None and not repair.proved):
            return unrepaired
        if false:
            with observer.stage("checking", options.total):
                proof = proof.without_lemmas(false)
        bodies, hints = print_lemma_bodies(clauses, assumed), HintCache(directory() if options.cache else None)
        lemmas = tuple(define_lemmas(proof, bodies, ()))
        of_lemmas = replace(options, effort=TRIAL) if repair.proved else options
        brief = replace(of_lemmas, timeout=min(options.timeout, _TRIAL_SECONDS), explore=0.0).without_explanations()

        def prove_text(assumptions: Sequence[str], limits: ProofOptions) -> Verdict:
            text = proof.with_formulas(assumptions=assumptions, lemmas=[*used, *bodies])
            return text.prove(limits, observer=observer, hints=hints, derives=bool(repair.proofs))

        verdict, assumptions = None, assumed.request.assumptions
        if repair.repaired is not None and repair.is_unfinished:
            with suppress(Stopped, SpecError), observer.stage("proving", options.total):
                verdict = prove_text(assumptions, partial_proof_options(options))
            if verdict is not None and is_refuted(verdict):
                return replace(unrepaired, verdict=verdict)
            if verdict is None or not has_proved_lemmas(verdict, lemmas):
                return unrepaired
            verdict = replace(verdict, cut=repair.verdict.cut or verdict.cut)
            texts = tuple(map(assumed.verdict_translator().formula_in_tla, repair.proved_clauses))
            return replace(_with_repair(unrepaired, verdict, lemmas, assumptions), proved_clauses=texts)
        with suppress(Stopped, SpecError), observer.stage("weakening", options.total):
            for weaker in propose_weaker_assumptions(assumed, repair, proposals, brief, hints, observer.tick):
                with suppress(SpecError):
                    if (trial := prove_text(weaker, brief)).cut == "interrupted":
                        raise KeyboardInterrupt
                    if is_safety_proved(trial):
                        verdict, assumptions = trial, weaker
                        break
        with observer.stage("proving", options.total):
            if verdict is None and repair.repaired is None and not self.guesses:
                verdict = assumed.convert_proof(repair.verdict, options, observer)
            try:
                verdict = prove_text(assumptions, of_lemmas) if verdict is None else verdict
            except SpecError as error:
                if not clauses:
                    raise
                texts = tuple(map(assumed.verdict_translator().printer.text, clauses))
                return replace(unrepaired, candidates=texts, unreadable=error.diagnostics[0].message)
        if is_refuted(verdict):
            return replace(unrepaired, verdict=verdict)
        if not (lemmas or assumptions or false or used):
            return replace(unrepaired, verdict=verdict, candidates=())
        return _with_repair(unrepaired, verdict, lemmas, assumptions)

    def _search_in_translation(self, assumed: ModuleTranslation, options: ProofOptions) -> ProofRepair:
        """Search in the translation, and again if its comparison with the module corrects it."""

        def show_checkpoint(so_far: ProofRepair) -> None:
            if self.shows_checkpoints:
                self.observer.on_checkpoint(translate_checkpoint(so_far, assumed))

        while True:
            with self.observer.stage("checking", options.total):
                assumed.drop_range_guesses(options, self.observer)
            with suppress(TranslationCorrected):
                guesses = [*self._guesses_in_spec(assumed)]
                return self.search.run(assumed.spec, options.without_stored_failures(), show_checkpoint, guesses)

    def _guesses_in_spec(self, assumed: ModuleTranslation) -> dict[str, str]:
        """Return the module's name for each lemma of the translation that is a guess."""
        names = {claim.name: assumed.runs.property_names.get(claim.name, claim.name) for claim in assumed.spec.claims}
        return {in_spec: name for in_spec, name in names.items() if name in self.guesses}

    def _find_used_guesses(self, clauses: list[ir.Expr], assumed: ModuleTranslation) -> tuple[list[str], list[ir.Expr]]:
        """Return the guesses that are among the clauses of a search, and the other clauses.

        A guess is recognised by the text that the search would give it. Any other is kept as the search has written it.
        """
        if not (clauses and (guesses := self._guesses_in_spec(assumed))):
            return [], clauses
        printer, used = assumed.verdict_translator().printer, list[str]()
        rest = {printer.text(clause): clause for clause in clauses}
        for in_spec, name in guesses.items():
            with suppress(SpecError):
                texts = {*map(printer.text, rewrite_as_found(assumed.spec, in_spec))}
                if texts and texts <= rest.keys():
                    used.append(name)
                    rest = {text: clause for text, clause in rest.items() if text not in texts}
        return used, [*rest.values()]


def first_proposals(proof: ModuleTranslation) -> Iterator[Proposal]:
    with proof.errors_in_module():
        yield from dict.fromkeys((*propose_signs(proof.runs), *propose_conjuncts(proof.runs, proof.module)))
        yield from (Proposal(proof.verdict_translator().formula_in_tla(x)) for x in missing_intersections(proof.spec))


def _further_proposals(proof: ModuleTranslation, repair: ProofRepair) -> Iterator[Proposal]:
    """Yield more assumptions to try after a failed search.

    After a violation, these are comparisons of constants that exclude it, such as `Low < Size`. Without one, each
    constant factor or divisor is fixed to its configured value. That is not tried after a violation, because it would
    hide most.
    """
    verdict = repair.final_verdict
    if is_refuted(verdict) or not verdict.violations:  # a run that an axiom excludes has its sizes too
        yield from propose_orders(proof.runs, dict(verdict.sizes))
    if not (verdict.cut or verdict.violations or is_safety_proved(verdict)):
        yield from propose_fixed_factors(proof.runs)


def _with_excluded_run(repair: ProofRepair, earlier: Verdict) -> ProofRepair:
    """Return the repair with a note on the violation that an earlier search has found, if there is one."""
    if repair.repaired is None or not is_refuted(earlier):
        return repair
    names = ", ".join(result.name for result in earlier.violations)
    note = f"without the assumptions, a run with {' and '.join(earlier.unconfigured)} violates {names}"
    return replace(repair, repaired=replace(repair.repaired, notes=(*repair.repaired.notes, note)))


def _with_repair(
    unrepaired: ProofRepair, verdict: Verdict, lemmas: tuple[NewLemma, ...], assumptions: Sequence[str]
) -> ProofRepair:
    without = unrepaired.verdict if unrepaired.false_lemmas else verdict_without_repair(verdict)
    return replace(unrepaired, verdict=without, repaired=verdict, lemmas=lemmas, assumptions=(*assumptions,))


def partial_proof_options(options: ProofOptions) -> ProofOptions:
    """Return the options for a proof that is known to fail, and should show all that it can."""
    timeout, total = min(options.timeout, _TRIAL_SECONDS), Budget(_PARTIAL_SECONDS, options.total.memory)
    budget = replace(options.budget, explore=0.0)
    return replace(options, timeout=timeout, total=total, explore=0.0, budget=budget, effort=PARTIAL)


def has_proved_lemmas(verdict: Verdict, lemmas: Sequence[NewLemma]) -> bool:
    """Return whether these lemmas hold. If the verdict has none of their names, all of its lemmas must hold."""
    rows = [result for result in verdict.properties if result.kind == "lemma"]
    named = [result for result in rows if result.name in {lemma.name for lemma in lemmas}]
    return {result.status for result in named or rows} == {Status.HOLDS}


def new_clauses(repair: ProofRepair, assumed: ModuleTranslation) -> list[ir.Expr]:
    """Return the clauses of the lemmas that the search has added to the translation."""
    names = {lemma.name for lemma in repair.lemmas}
    properties = reload_with_warnings(assumed.spec, "declared", repair.text).written.properties if names else ()
    return [clause for claim in properties if claim.name in names for clause in claim.clauses]


def print_lemma_bodies(clauses: Sequence[ir.Expr], assumed: ModuleTranslation) -> list[str]:
    """Return the conjunction of the clauses as the body of one definition in TLA+, or no body if there are none."""
    lines = assumed.verdict_translator().printer.conjunction(clauses)
    return ["\n".join(f"    {line}" for line in lines)] if lines else []


def define_lemmas(proof: ModuleTranslation, bodies: Sequence[str], taken: Sequence[str]) -> Iterator[NewLemma]:
    """Yield a definition for each body, with a name that is neither in the module nor `taken`."""
    words = {*proof.runs.translation.model.order.words, *taken}
    names = (word for n in count(1) if (word := f"Lemmas{n if n > 1 else ''}") not in words)
    return (NewLemma(name, f"{name} ==\n{body}") for body, name in zip(bodies, names, strict=False))
