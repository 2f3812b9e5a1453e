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

from quorate.check.module_proofs import ModuleProof, Tick, is_safety_proved, no_tick
from quorate.language import ir
from quorate.language.load import reloaded
from quorate.prove.missing_intersections import missing_intersections
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Stopped, Stopwatch
from quorate.support.cache_directory import directory
from quorate.tla.proofs.assumptions import Alternatives, propose_assumptions
from quorate.tla.proofs.saved import Additions
from quorate.tla.request import ModuleChoice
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
    """Return what the module lacks. `search` finds the lemmas of a spec. Raises SpecError and Stopped.

    A second search has the sets of strings or numbers as configured, but only after a violation or a refusal.
    """
    if not proof.has_identifier_sorts:
        return _find_repair(proof, options, search, enter)
    clock, brief = Stopwatch(), replace(options, explore=0.0, hasty=True)
    with enter("checking") as tick, suppress(SpecError):
        if is_safety_proved(proof.with_configured_sets().prove_once(brief, tick)):
            return ProofRepair(proof.prove(options, tick), proof.sources[0].text, seconds=clock.seconds)
    try:
        wide = _find_repair(proof, options, search, enter)
    except SpecError:
        return _find_repair(proof.with_configured_sets(), options, search, enter)
    is_refused = any(each.code == UNSUPPORTED and each.kind != "liveness" for each in wide.verdict.properties)
    if not (wide.verdict.violations or is_refused) or wide.verdict.cut:
        return wide
    with suppress(SpecError, Stopped):
        narrow = _find_repair(proof.with_configured_sets(), options, search, enter)
        if narrow.verdict.cut or is_safety_proved(narrow.repaired or narrow.verdict):
            return replace(narrow, seconds=clock.seconds)
    return wide


def _find_repair(
    proof: ModuleProof, options: ProofOptions, search: Callable[[ir.Spec], ProofRepair], enter: _EnterStage
) -> ProofRepair:
    clock = Stopwatch()
    with enter("checking") as tick:
        proposals = [*_proposals(proof)]
        assumed = proof.extended(assumptions=[each[-1] for each in proposals])
        assumed.drop_guesses(options, tick)
    found = search(assumed.spec)
    with assumed.in_module():
        unrepaired = _about_module(found, assumed)
        clauses = _new_clauses(found, assumed)
    if found.false_lemmas or not (found.repaired or _is_safe(found.verdict)):
        return unrepaired
    prover = _Prover(proof, assumed.verdicts().printer.conjunction(clauses), options)
    with enter("proving") as tick:
        try:
            prover.prove(assumed.request.assumptions, tick)
        except SpecError as error:
            if not clauses:
                raise
            texts = tuple(map(assumed.verdicts().printer.text, clauses))
            return replace(unrepaired, candidates=texts, unreadable=error.diagnostics[0].message)
    if any(each.kind != "lemma" for each in prover.verdict.violations):
        return replace(unrepaired, verdict=prover.verdict, seconds=clock.seconds)
    with suppress(Stopped), enter("weakening") as tick:
        prover.weaken(proposals, tick)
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


def _proposals(proof: ModuleProof) -> Iterator[Alternatives]:
    yield from propose_assumptions(proof.runs)
    with proof.in_module():
        yield from [(proof.verdicts().formula(each),) for each in missing_intersections(proof.spec)]


def _is_safe(verdict: Verdict) -> bool:
    return verdict.assurance is Assurance.PROVED


def _new_clauses(found: ProofRepair, assumed: ModuleProof) -> list[ir.Expr]:
    names = {each.name for each in found.lemmas}
    properties = reloaded(assumed.spec, "declared", found.text).written.properties if names else ()
    return [clause for each in properties if each.name in names for clause in each.clauses]


def _about_module(found: ProofRepair, assumed: ModuleProof) -> ProofRepair:
    """Return the result of the search in the words of the module, without its repair."""
    verdicts, verdict = assumed.verdicts(), found.verdict
    if found.repaired:  # its notes and messages are about that repair
        rows = (replace(each, message="") if each.status is Status.UNKNOWN else each for each in verdict.properties)
        verdict = replace(verdict, properties=tuple(rows), notes=(), reason="")
    if not assumed.is_compared:
        rows = (replace(x, status=Status.UNKNOWN) if x.status is Status.HOLDS else x for x in verdict.properties)
        verdict = replace(verdict, properties=tuple(rows))
    if assumed.request.assumptions and not verdict.violations:
        note = f"the search has assumed {' and '.join(assumed.request.assumptions)}, as in the configuration"
        verdict = replace(verdict, notes=(*verdict.notes, note))
    return ProofRepair(
        verdicts.verdict(verdict),
        assumed.sources[0].text,
        candidates=tuple(map(verdicts.formula, found.candidates)),
        stuck=verdicts.obligation_name(found.stuck),
        counterexamples=found.counterexamples,
        seconds=found.seconds,
        last_obligation=verdicts.obligation_name(found.last_obligation),
        undecided=tuple(map(verdicts.obligation_name, found.undecided)),
    )


def _without_repair(repaired: Verdict) -> Verdict:
    """Return the verdict about the module as it is, which claims nothing."""
    own = (each for each in repaired.properties if each.kind != "lemma")
    rows = tuple(replace(each, status=Status.UNKNOWN, message="", trace=None, clauses=()) for each in own)
    names = {each.name for each in repaired.properties} - {each.name for each in rows}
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
        agenda=tuple(each for each in repaired.agenda if each.name not in names),
    )


class _Prover:
    """Proves a module with the lines of new lemmas. The `verdict` is about it with the `assumptions`."""

    verdict: Verdict
    assumptions: tuple[str, ...]

    def __init__(self, proof: ModuleProof, lines: Sequence[str], options: ProofOptions) -> None:
        self._proof, self._options = proof, options
        self._bodies = ["\n".join(f"    {each}" for each in lines)] if lines else []
        self.lemmas = tuple(_define_lemmas(proof, self._bodies, ()))
        self.hints = HintCache(directory() if options.cache else None)

    def prove(self, assumptions: Sequence[str], tick: Tick) -> None:
        self.verdict, self.assumptions = self._verdict(assumptions, self._options, tick), tuple(assumptions)

    def weaken(self, proposals: Sequence[Alternatives], tick: Tick) -> None:
        """Drop each assumption that the proof does not need, and replace the others by the weakest that are enough."""
        if not _is_safe(self.verdict) or not proposals or self._try((), tick):
            return
        if any(each[1:] for each in proposals) and self._try([each[0] for each in proposals], tick):
            proposals = [each[:1] for each in proposals]
        for *weaker, strongest in proposals:
            for replacement in ([], *([each] for each in weaker)):
                fewer = [new for old in self.assumptions for new in (replacement if old == strongest else [old])]
                if fewer and self._try(fewer, tick):
                    break

    def _try(self, assumptions: Sequence[str], tick: Tick) -> bool:
        """Take these assumptions if a brief proof succeeds with them."""
        unexplained = replace(self._options.budget, shrink=0.0, explore=0.0, suggest=0.0)
        timeout = min(self._options.timeout, _TRIAL_SECONDS)
        brief = replace(self._options, timeout=timeout, explore=0.0, budget=unexplained, portfolio=False, hasty=True)
        try:
            verdict = self._verdict(assumptions, brief, tick)
        except SpecError:
            return False
        if verdict.cut == "interrupted":
            raise KeyboardInterrupt
        if _is_safe(verdict):
            self.verdict, self.assumptions = verdict, tuple(assumptions)
        return _is_safe(verdict)

    def _verdict(self, assumptions: Sequence[str], options: ProofOptions, tick: Tick) -> Verdict:
        proof = self._proof.extended(assumptions=assumptions, lemmas=self._bodies)
        return proof.prove_once(options, tick, has_liveness=False, hints=self.hints)


def _define_lemmas(proof: ModuleProof, bodies: Sequence[str], taken: Sequence[str]) -> Iterator[NewLemma]:
    words = {*proof.runs.translation.model.order.words, *taken}
    names = (word for n in count(1) if (word := f"Lemmas{n if n > 1 else ''}") not in words)
    return (NewLemma(name, f"{name} ==\n{body}") for body, name in zip(bodies, names, strict=False))


def additions_to_save(proof: ModuleProof, found: ProofRepair, choice: ModuleChoice) -> Additions:
    """Return a repair with the lemmas and options of the command line. Those of the settings are not saved."""
    model, given = proof.runs.translation.model, choice.lemmas
    named = [each.strip() for each in given if model.has_definition(each.strip())]
    formulas = (each for each in given if each.strip() not in named)
    bodies = [re.sub(r"(?m)^", "    ", each.rstrip()) for each in formulas]
    lemmas = [*_define_lemmas(proof, bodies, [each.name for each in found.lemmas]), *found.lemmas]
    assumptions = "\n".join(f"ASSUME {each}" for each in found.assumptions)
    declarations = [*filter(None, [assumptions]), *(each.text for each in lemmas)]
    libraries = _missing_libraries(proof, "\n".join(declarations))
    return Additions(libraries, declarations, replace(choice, lemmas=[*named, *(each.name for each in lemmas)]))


def _missing_libraries(proof: ModuleProof, text: str) -> list[str]:
    """Return the standard modules whose operators a text uses, unless the module extends them or has their names."""
    model = proof.runs.translation.model
    extended = {each.name for each in model.modules.bases(model.modules.root)}
    extended |= {"Naturals"} if "Integers" in extended else set()
    return [
        name
        for name, pattern in _LIBRARY_OPERATORS.items()
        if name not in extended and any(not model.has_definition(each) for each in re.findall(pattern, text))
    ]
