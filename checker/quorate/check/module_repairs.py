"""Finds the assumptions and the lemmas that the proof of a module lacks.

The search for lemmas runs on the translation, with constants like the configured ones. The module is then proved with
the text of the lemmas, and again without each assumption. So no verdict rests on the search or on the printer.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from itertools import count
from typing import Literal, TypeAlias

from quorate.check.algorithms import decide_with_algorithm
from quorate.check.module_proofs import ModuleProof, Tick, is_refuted, is_safety_proved, no_tick
from quorate.language import ir
from quorate.language.load import reload_with_warnings
from quorate.prove.missing_intersections import missing_intersections
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped, Stopwatch
from quorate.support.cache_directory import directory
from quorate.tla.proofs.assumptions import Alternatives, propose_assumptions
from quorate.tla.proofs.saved import Additions
from quorate.tla.request import ModuleOptions
from quorate.verdict import Assurance, ProofGraph, Status, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import NewLemma, ProofRepair

Stage: TypeAlias = Literal["checking", "proving", "weakening"]
_EnterStage: TypeAlias = Callable[[Stage], AbstractContextManager[Tick]]

_TRIAL_SECONDS = 2.0  # of work for each obligation of a proof without an assumption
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
    search: Callable[[ir.Spec], ProofRepair],
    enter: _EnterStage = lambda _: nullcontext(no_tick),
) -> ProofRepair:
    """Return what the module lacks. `search` finds the lemmas of a spec. Raises SpecError and Stopped."""

    def decide(subject: ModuleProof, total: Budget) -> ProofRepair:
        return _find_widest_repair(subject, replace(options, total=total), search, enter)

    return decide_with_algorithm(proof.module, proof, proof.make_algorithm_proof, decide, options.total)


def _find_widest_repair(
    proof: ModuleProof, options: ProofOptions, search: Callable[[ir.Spec], ProofRepair], enter: _EnterStage
) -> ProofRepair:
    """Search for a repair. After a false lemma or a refusal, search again with the configured sets."""
    if not proof.has_identifier_sorts:
        return _find_repair(proof, options, search, enter)
    clock = Stopwatch()
    brief = replace(options, explore=0.0, hasty=True)
    with enter("checking") as tick, suppress(SpecError):
        if is_safety_proved(proof.with_configured_sets().prove_once(brief, tick)):
            return ProofRepair(proof.prove_as_read(options, tick), proof.sources[0].text, seconds=clock.seconds)
    try:
        wide = _find_repair(proof, options, search, enter)
    except SpecError:
        return _find_repair(proof.with_configured_sets(), options, search, enter)
    is_refused = any(result.code == UNSUPPORTED and result.kind != "liveness" for result in wide.verdict.properties)
    if is_refuted(wide.verdict) or not (wide.verdict.violations or is_refused) or wide.verdict.cut:
        return wide
    with suppress(SpecError, Stopped):
        narrow = _find_repair(proof.with_configured_sets(), options, search, enter)
        is_proved = is_safety_proved(narrow.repaired or narrow.verdict)
        if is_proved and (refuted := proof.find_refutation(options)):
            return ProofRepair(refuted, proof.sources[0].text, seconds=clock.seconds)
        if narrow.verdict.cut or is_proved:
            return replace(narrow, seconds=clock.seconds)
    return wide


def _find_repair(
    proof: ModuleProof, options: ProofOptions, search: Callable[[ir.Spec], ProofRepair], enter: _EnterStage
) -> ProofRepair:
    """Search for lemmas under all proposed assumptions, prove the module with them, and weaken the assumptions."""
    clock = Stopwatch()
    with enter("checking") as tick:
        proposals = [*_proposed_assumptions(proof)]
        assumed = proof.with_formulas(assumptions=[alternatives[-1] for alternatives in proposals])
        assumed.drop_range_guesses(options, tick)
    repair = search(assumed.spec)
    with assumed.errors_in_module():
        unrepaired = _translate_result(repair, assumed)
        clauses = _new_clauses(repair, assumed)
    if repair.false_lemmas or not (repair.repaired or _is_proved(repair.verdict)):
        return unrepaired
    prover = _RepairProver(proof, assumed.verdict_translator().printer.conjunction(clauses), options)
    with enter("proving") as tick:
        try:
            prover.prove(assumed.request.assumptions, tick)
        except SpecError as error:
            if not clauses:
                raise
            texts = tuple(map(assumed.verdict_translator().printer.text, clauses))
            return replace(unrepaired, candidates=texts, unreadable=error.diagnostics[0].message)
    if is_refuted(prover.verdict):
        return replace(unrepaired, verdict=prover.verdict, seconds=clock.seconds)
    with suppress(Stopped), enter("weakening") as tick:
        prover.weaken_assumptions(proposals, tick)
    if not (prover.lemmas or prover.assumptions):
        with enter("proving") as tick:
            verdict = proof.prove_once(options, tick, hints=prover.hints) if prover.verdict.left_out else prover.verdict
        return replace(unrepaired, verdict=verdict, candidates=(), seconds=clock.seconds)
    return replace(
        unrepaired,
        verdict=_without_repair(prover.verdict),
        repaired=prover.verdict,
        lemmas=prover.lemmas,
        assumptions=prover.assumptions,
        seconds=clock.seconds,
    )


def _proposed_assumptions(proof: ModuleProof) -> Iterator[Alternatives]:
    """Yield the assumptions that the proof may need, each as alternatives with the strongest last."""
    yield from propose_assumptions(proof.runs)
    with proof.errors_in_module():
        yield from [
            (proof.verdict_translator().formula_in_tla(formula),) for formula in missing_intersections(proof.spec)
        ]


def _is_proved(verdict: Verdict) -> bool:
    return verdict.assurance is Assurance.PROVED


def _new_clauses(repair: ProofRepair, assumed: ModuleProof) -> list[ir.Expr]:
    """Return the clauses of the lemmas that the search has added to the translation."""
    names = {lemma.name for lemma in repair.lemmas}
    properties = reload_with_warnings(assumed.spec, "declared", repair.text).written.properties if names else ()
    return [clause for claim in properties if claim.name in names for clause in claim.clauses]


def _translate_result(repair: ProofRepair, assumed: ModuleProof) -> ProofRepair:
    """Return the result of the search in the words of the module, without its repair."""
    verdicts = assumed.verdict_translator()
    verdict = repair.verdict
    if repair.repaired:  # its notes and messages are about that repair
        rows = (
            replace(result, message="") if result.status is Status.UNKNOWN else result for result in verdict.properties
        )
        verdict = replace(verdict, properties=tuple(rows), notes=(), reason="")
    if not assumed.is_compared:
        rows = (
            replace(result, status=Status.UNKNOWN) if result.status is Status.HOLDS else result
            for result in verdict.properties
        )
        verdict = replace(verdict, properties=tuple(rows))
    if assumed.request.assumptions and not verdict.violations:
        note = f"the search has assumed {' and '.join(assumed.request.assumptions)}, as in the configuration"
        verdict = replace(verdict, notes=(*verdict.notes, note))
    return ProofRepair(
        verdicts.convert_verdict(verdict),
        assumed.sources[0].text,
        candidates=tuple(map(verdicts.formula_in_tla, repair.candidates)),
        stuck=verdicts.obligation_name(repair.stuck),
        counterexamples=repair.counterexamples,
        seconds=repair.seconds,
        undecided=tuple(map(verdicts.obligation_name, repair.undecided)),
    )


def _without_repair(repaired: Verdict) -> Verdict:
    """Return the verdict about the module without its repair, in which every property is undecided."""
    without_lemmas = (result for result in repaired.properties if result.kind != "lemma")
    rows = tuple(
        replace(result, status=Status.UNKNOWN, message="", trace=None, clauses=()) for result in without_lemmas
    )
    names = {result.name for result in repaired.properties} - {result.name for result in rows}
    return Verdict(
        repaired.spec,
        repaired.instance,
        repaired.engine,
        Assurance.INCONCLUSIVE,
        rows,
        reason="a repair was found, but it is not in the module",
        seconds=repaired.seconds,
        seed=repaired.seed,
        graph=ProofGraph(),
        stale_translations=repaired.stale_translations,
        agenda=tuple(item for item in repaired.agenda if item.name not in names),
    )


class _RepairProver:
    """Proves a module with the lines of new lemmas. The `verdict` is about it with the `assumptions`."""

    verdict: Verdict
    assumptions: tuple[str, ...]

    def __init__(self, proof: ModuleProof, lines: Sequence[str], options: ProofOptions) -> None:
        self._proof, self._options = proof, options
        self._bodies = ["\n".join(f"    {line}" for line in lines)] if lines else []
        self.lemmas = tuple(_define_lemmas(proof, self._bodies, ()))
        self.hints = HintCache(directory() if options.cache else None)

    def prove(self, assumptions: Sequence[str], tick: Tick) -> None:
        """Prove the module with the lemmas and these assumptions, and store the verdict."""
        self.verdict, self.assumptions = self._prove_assuming(assumptions, self._options, tick), tuple(assumptions)

    def weaken_assumptions(self, proposals: Sequence[Alternatives], tick: Tick) -> None:
        """Drop each assumption that the proof does not need, and replace the others by the weakest that are enough."""
        if not _is_proved(self.verdict) or not proposals or self._try_assumptions((), tick):
            return
        if any(alternatives[1:] for alternatives in proposals) and self._try_assumptions(
            [alternatives[0] for alternatives in proposals], tick
        ):
            proposals = [alternatives[:1] for alternatives in proposals]
        for *weaker, strongest in proposals:
            for replacement in ([], *([formula] for formula in weaker)):
                fewer = [new for old in self.assumptions for new in (replacement if old == strongest else [old])]
                if fewer and self._try_assumptions(fewer, tick):
                    break

    def _try_assumptions(self, assumptions: Sequence[str], tick: Tick) -> bool:
        """Try a brief proof with these assumptions, adopt them if it succeeds, and return whether it did."""
        unexplained = replace(self._options.budget, shrink=0.0, explore=0.0, suggest=0.0)
        timeout = min(self._options.timeout, _TRIAL_SECONDS)
        brief = replace(self._options, timeout=timeout, explore=0.0, budget=unexplained, portfolio=False, hasty=True)
        try:
            verdict = self._prove_assuming(assumptions, brief, tick)
        except SpecError:
            return False
        if verdict.cut == "interrupted":
            raise KeyboardInterrupt
        if _is_proved(verdict):
            self.verdict, self.assumptions = verdict, tuple(assumptions)
        return _is_proved(verdict)

    def _prove_assuming(self, assumptions: Sequence[str], options: ProofOptions, tick: Tick) -> Verdict:
        proof = self._proof.with_formulas(assumptions=assumptions, lemmas=self._bodies)
        return proof.prove_once(options, tick, has_liveness=False, hints=self.hints)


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
