"""Drops or weakens the assumptions about constants that the proof of a TLA+ module does not seem to need."""

import re
from collections.abc import Callable, Iterator, Sequence

from quorate.language.load import reload
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.needed_assumptions import AssumptionTrials
from quorate.prove.options import ProofOptions
from quorate.prove.solver.cache import HintCache
from quorate.tla.loading import ADDED_ASSUMPTION
from quorate.tla.proof_mapping.assumptions import Proposal
from quorate.verdict.repair import ProofRepair


def propose_weaker_assumptions(
    assumed: ModuleTranslation,
    repair: ProofRepair,
    proposals: Sequence[Proposal],
    options: ProofOptions,
    hints: HintCache,
    tick: Callable[[], None],
) -> Iterator[list[str]]:
    """Yield at most two lists of assumptions that are weaker than all `proposals`, and may still prove the module.

    `assumed`: the module's translation with all proposals as assumptions.
    `repair`: the proof that the search for lemmas has found for it.

    The first list need not prove the ranges of variables that no property depends on, because the translation has
    guessed most of them. The second keeps all ranges provable.
    """
    if not (proposals and repair.proved):
        return
    weaker = [proposal.weaker for proposal in proposals if proposal.weaker]
    names = {constant.word: name for name, constant in assumed.runs.written.constants.items()}
    added = ["assume " + re.sub(r"\w+", lambda word: names.get(word[0], word[0]), formula) for formula in weaker]
    spare = dict(enumerate(weaker, repair.text.count("\n") + 2))
    formulas = spare | dict(_added_assumptions(assumed))
    with assumed.errors_in_module():
        spec = reload(assumed.spec, "declared", "\n".join([repair.text, *added, ""]))
        trials = AssumptionTrials(spec, spare, options, hints, tick)
    tried = [[proposal.formula for proposal in proposals]]
    for keeps_ranges in (False, True):
        needed = {formulas[line] for line in trials.find_needed([*formulas], keeps_ranges=keeps_ranges)}
        choice = [x.formula if x.formula in needed else x.weaker for x in proposals if needed & {x.formula, x.weaker}]
        if choice not in tried:
            tried.append(choice)
            yield choice
        elif not keeps_ranges:
            return


def _added_assumptions(assumed: ModuleTranslation) -> Iterator[tuple[int, str]]:
    """Yield the line in the translated spec and the TLA+ text of each assumption that was added to the module.

    These lines precede all lemmas, so they are the same in the spec with new lemmas.
    """
    for clause in (clause for x in assumed.spec.properties if x.kind == "assume" for clause in x.clauses):
        if (span := assumed.runs.origin(clause.span.line)) and span.source.name == ADDED_ASSUMPTION:
            yield clause.span.line, span.source.text
