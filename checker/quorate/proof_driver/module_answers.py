"""Restates the results of a search for lemmas, which runs on a translated spec, in the terms of its TLA+ module.

`assumed` is that translation, with the assumptions that the search has added. A *repair* is the lemmas and assumptions
that a proof lacks.
"""

from dataclasses import replace

from quorate.proof_driver.translation import ModuleTranslation
from quorate.verdict import Assurance, ProofGraph, Status, Verdict
from quorate.verdict.repair import ProofRepair


class TranslationCorrected(Exception):
    """The translation was corrected during a search, because it differed from the module. The search must restart."""


def translate_result(repair: ProofRepair, assumed: ModuleTranslation) -> ProofRepair:
    """Return the result of the search with the module's names and formulas, but without the lemmas that it found."""
    verdicts = assumed.verdict_translator()
    verdict = repair.verdict
    if repair.repaired is not None:  # its notes and messages are about that repair
        rows = (
            replace(result, message="") if result.status is Status.UNKNOWN else result for result in verdict.properties
        )
        verdict = replace(verdict, properties=tuple(rows), notes=(), reason="")
    if not assumed.is_compared or verdict.engine != "prover":  # a search of the translation has guessed bounds
        rows = (
            replace(result, status=Status.UNKNOWN) if result.status is Status.HOLDS else result
            for result in verdict.properties
        )
        verdict = replace(verdict, properties=tuple(rows))
    if assumed.request.assumptions and not verdict.violations:
        note = f"the search has assumed {' and '.join(assumed.request.assumptions)}, as in the configuration"
        verdict = replace(verdict, notes=(*verdict.notes, note))
    if blocker := repair.blocker:
        obligation, step = verdicts.obligation_name(blocker.obligation), verdicts.obligation_name(blocker.step)
        clause = blocker.clause and verdicts.formula_in_tla(blocker.clause)
        blocker = replace(blocker, obligation=obligation, clause=clause, step=step)
    return ProofRepair(
        verdicts.convert_verdict(verdict),
        assumed.sources[0].text,
        candidates=tuple(map(verdicts.formula_in_tla, repair.candidates)),
        stuck=verdicts.obligation_name(repair.stuck),
        counterexamples=repair.counterexamples,
        seconds=repair.seconds,
        blocker=blocker,
        has_diverged=repair.has_diverged,
        undecided=tuple(map(verdicts.obligation_name, repair.undecided)),
    )


def translate_checkpoint(so_far: ProofRepair, assumed: ModuleTranslation) -> ProofRepair:
    """Return the properties and clauses that a running search has proved, and its open obligations.

    It compares the translation with the module before it reports a proof. Raises TranslationCorrected.
    """
    if (so_far.proved_properties or so_far.proved_clauses) and not assumed.confirm_translation():
        raise TranslationCorrected
    verdict, new = so_far.final_verdict, {lemma.name for lemma in so_far.lemmas}
    proved = () if any(result.name in new for result in verdict.qualified) else so_far.proved_clauses
    verdict = replace(
        verdict,
        properties=tuple(result for result in verdict.properties if result.name not in new),
        obligations=tuple(o for o in verdict.obligations if o.property not in new),
        graph=None,
        agenda=(),
    )
    with assumed.errors_in_module():
        verdicts = assumed.verdict_translator()
        verdict, clauses = verdicts.convert_verdict(verdict), map(verdicts.formula_in_tla, proved)
        repaired = verdict if so_far.lemmas else None
        return ProofRepair(verdict, "", repaired, lemmas=so_far.lemmas, proved_clauses=tuple(clauses))


def verdict_without_repair(repaired: Verdict) -> Verdict:
    """Return the verdict about the unchanged module, given the one with the new lemmas and assumptions.

    The rows of lemmas are dropped, and every property is unknown.
    """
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
        cut=repaired.cut,
        seed=repaired.seed,
        graph=ProofGraph(),
        stale_translations=repaired.stale_translations,
        agenda=tuple(item for item in repaired.agenda if item.name not in names),
    )
