"""Comparison of the walks in compiled code with the exhaustive search of the interpreter."""

from dataclasses import replace
from unittest.mock import patch

from quorate.hunt import shortening
from quorate.hunt.hunt import instance_problem, verdict_of
from quorate.hunt.rounds import PORTFOLIO, Hunt, run_rounds
from quorate.interpret.replay import NotARun
from quorate.native.walks.sampling import sample
from quorate.search.answer import End
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.walks import Walks

from tests.fuzz.accounts import Engine
from tests.fuzz.case import ALL_FINDINGS, INCOMPLETE, MANY_STATES, Case, Finding

WALKS = Hunt(rounds=5, steps=1_000, portfolio=PORTFOLIO[1:])
SWEEP = Hunt(rounds=2, steps=20_000, portfolio=PORTFOLIO[:1])

SHRINK_STEPS = 20_000
"""The effort to shrink a counterexample. The usual one takes seconds for each violated property."""


@patch.object(shortening, "SHRINK_STEPS", SHRINK_STEPS)
def hunts_agree(case: Case) -> Finding | None:
    """Each run of a hunt or a simulation replays, and the exhaustive search has the same finding, with a run that is
    not longer. A hunt that has seen all states has all its findings."""
    options = replace(ALL_FINDINGS, threads=1)
    question = replace(instance_problem(case.spec, case.decl, options), enough=frozenset())
    reference = interpreted(question, options, states=MANY_STATES)
    shortest = {found.subject: len(found.run) for found in reference.found}
    answers = {
        "walks": run_rounds(question, WALKS, options),
        "sweep": run_rounds(question, SWEEP, options),
        "simulate": sample(question, Walks(20, 20), options, None).answer,
    }
    for name, answer in answers.items():
        try:
            verdict_of(question, answer, WALKS)
        except NotARun as error:
            return Finding("hunt", f"{name} replay", f"{name}: {error}")
        lengths = {found.subject: len(found.run) for found in answer.found}
        extra = any(length < shortest.get(subject, length + 1) for subject, length in lengths.items())
        complete = name == "sweep" and answer.end is End.COMPLETE
        missing = complete and (lengths.keys() != shortest.keys() or answer.states != reference.states)
        if reference.end is End.COMPLETE and (extra or missing or answer.states > reference.states):
            said = f"interpreter: {shortest}, {reference.states} states\n{name}: {lengths}, {answer.states} states"
            return Finding("hunt", name, said)
    if reference.end is not End.COMPLETE:
        return case.skip(f"the runs are only replayed: {INCOMPLETE}")
    return case.answered(Engine.HUNT, question, answers["sweep"].symmetry)
