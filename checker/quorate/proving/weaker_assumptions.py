"""Chooses among the assumptions under which the translation of a module was proved."""

import re
from collections.abc import Callable, Iterator, Sequence

from quorate.language.load import reload
from quorate.prove.needed_assumptions import AssumptionTrials
from quorate.prove.options import ProofOptions
from quorate.prove.solver.cache import HintCache
from quorate.proving.translation import ModuleTranslation
from quorate.tla.loading import ADDED_ASSUMPTION
from quorate.tla.proofs.assumptions import Proposal
from quorate.verdict.repair import ProofRepair


def propose_weaker_assumptions(
    assumed: ModuleTranslation,
    repair: ProofRepair,
    proposals: Sequence[Proposal],
    options: ProofOptions,
    hints: HintCache,
    tick: Callable[[], None],
) -> Iterator[list[str]]:
    """Yield at most two choices that may be enough for the `repair` of a module which has `assumed` all proposals.

    The first does without the ranges that no property needs, because most of these are guesses of the translation.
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
    """Yield the formulas of the request, each with its line in the translation, which is before all lemmas."""
    for clause in (clause for x in assumed.spec.properties if x.kind == "assume" for clause in x.clauses):
        if (span := assumed.runs.origin(clause.span.line)) and span.source.name == ADDED_ASSUMPTION:
            yield clause.span.line, span.source.text
