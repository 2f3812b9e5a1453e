"""Saves the proof of a module in a new module that extends it: the text to add, and the test of the written file."""

import re
from dataclasses import replace

from quorate.proof_driver.module_lemmas import define_lemmas, has_proved_lemmas, partial_proof_options
from quorate.proof_driver.module_rankings import with_open_liveness
from quorate.proof_driver.modules import ModuleProver
from quorate.proof_driver.prover import Observer
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.tla.proof_mapping.saved import Additions, with_saved_options
from quorate.tla.request import ModuleOptions, Request
from quorate.verdict import Assurance, Verdict
from quorate.verdict.repair import ProofRepair

_LIBRARY_OPERATORS = {
    "Integers": r"\bInt\b|(?<![\w)\]] )-\s*[\w(]",
    "Naturals": r"\bNat\b|\.\.|\\div|[+*%]| (?:[<>]=?|-) ",
    "Sequences": r"\b(?:Seq|Len|Head|Tail|Append|SubSeq|SelectSeq)\b|\\o\b",
    "FiniteSets": r"\b(?:Cardinality|IsFiniteSet)\b",
    "TLC": r":>|@@",
}


class SavedProofFails(Exception):
    """The saved module does not prove what the search has proved. The argument is the reason."""


def prove_saved_module(request: Request, repair: ProofRepair, options: ProofOptions, observer: Observer) -> Verdict:
    """Return the verdict of the module in which `repair` was saved. Raises SavedProofFails, SpecError and Stopped.

    After an unfinished search, only the lemmas must be proved. Liveness without a ranking is undecided.
    """
    with observer.stage("proving", options.total):
        prover = ModuleProver(with_saved_options(replace(request, is_saved=False)))
        verdict = prover.prove(partial_proof_options(options) if repair.is_unfinished else options, observer=observer)
    if verdict.assurance is Assurance.PROVED:
        return with_open_liveness(verdict, repair.final_verdict)
    if repair.is_unfinished and has_proved_lemmas(verdict, repair.lemmas):
        return replace(verdict, cut=repair.verdict.cut or verdict.cut)
    raise SavedProofFails(verdict.reason)


def additions_to_save(proof: ModuleTranslation, repair: ProofRepair, choice: ModuleOptions) -> Additions:
    """Return what a saved proof must add: the repair, and the lemmas and options of the command line.

    Those of the settings are not saved.
    """
    model, given = proof.runs.translation.model, choice.lemmas
    named = [lemma.strip() for lemma in given if model.has_definition(lemma.strip())]
    formulas = (lemma for lemma in given if lemma.strip() not in named)
    bodies = [re.sub(r"(?m)^", "    ", formula.rstrip()) for formula in formulas]
    lemmas = [*define_lemmas(proof, bodies, [x.name for x in (*repair.definitions, *repair.lemmas)]), *repair.lemmas]
    assumptions = "\n".join(f"ASSUME {formula}" for formula in repair.assumptions)
    declarations = [*filter(None, [assumptions]), *(each.text for each in (*repair.definitions, *lemmas))]
    libraries = _missing_libraries(proof, "\n".join(declarations))
    return Additions(libraries, declarations, replace(choice, lemmas=[*named, *(lemma.name for lemma in lemmas)]))


def _missing_libraries(proof: ModuleTranslation, text: str) -> list[str]:
    """Return the standard modules whose operators a text uses, unless the module extends them or has their names."""
    model = proof.runs.translation.model
    extended = {base.name for base in model.modules.bases(model.modules.root)}
    extended |= {"Naturals"} if "Integers" in extended else set()
    return [
        name
        for name, pattern in _LIBRARY_OPERATORS.items()
        if name not in extended and any(not model.has_definition(word) for word in re.findall(pattern, text))
    ]
