"""The word with which each result begins in a text, and the name of each engine there. `docs/results.md` lists them.

Reports add the scope or the reason, but never choose the word. Files for programs have the statuses themselves.
"""

from enum import StrEnum

from quorate.verdict.check import COMPLETE, PropertyResult, Verdict, scope_of_holding
from quorate.verdict.conformance import Conformance, Conforms
from quorate.verdict.history import Consistency
from quorate.verdict.outcome import Assurance, Outcome, Status


class Word(StrEnum):
    PROVED = "proved"
    HOLDS = "holds"
    VIOLATED = "violated"
    UNKNOWN = "unknown"
    REACHED = "reached"
    UNREACHABLE = "unreachable"
    CONFORMS = "conforms"
    DEVIATES = "deviates"
    CONSISTENT = "consistent"
    INCONSISTENT = "inconsistent"


_OF_STATUS = {
    Status.HOLDS: Word.HOLDS,
    Status.VIOLATED: Word.VIOLATED,
    Status.REACHED: Word.REACHED,
    Status.UNREACHED: Word.UNREACHABLE,
    Status.UNKNOWN: Word.UNKNOWN,
}
_OF_SCOPE = {
    Assurance.PROVED: Word.PROVED,
    Assurance.INDUCTIVE: Word.HOLDS,
    Assurance.EXHAUSTIVE: Word.HOLDS,
    Assurance.BOUNDED: Word.HOLDS,
}
_OF_LOG = {Conforms.YES: Word.CONFORMS, Conforms.NO: Word.DEVIATES}
_OF_HISTORY = {"consistent": Word.CONSISTENT, "inconsistent": Word.INCONSISTENT}


def word_of_status(status: Status) -> Word:
    """The word for a status that a search has just decided."""
    return _OF_STATUS[status]


def word_of_failure(outcome: Outcome) -> Word:
    """The word for a check that has not passed, whether or not it has a verdict."""
    return Word.VIOLATED if outcome is Outcome.VIOLATED else Word.UNKNOWN


def word_of_verdict(verdict: Verdict) -> Word:
    """Only a verdict that passes is `proved` or `holds`. If it has an expected violation, it gets the word for that."""
    if (outcome := verdict.outcome) is not Outcome.PASSED:
        return word_of_failure(outcome)
    if expected := {p.status for p in verdict.violations}:
        return Word.VIOLATED if Status.VIOLATED in expected else Word.UNREACHABLE
    return _OF_SCOPE.get(verdict.assurance, Word.UNKNOWN)


def word_of_property(result: PropertyResult, verdict: Verdict) -> Word:
    if result.status is Status.HOLDS:
        return _OF_SCOPE.get(scope_of_property(result, verdict), Word.UNKNOWN)
    return word_of_status(result.status)


def scope_of_property(result: PropertyResult, verdict: Verdict) -> Assurance:
    """The scope in which a property with the status HOLDS has no violation."""
    if result.is_scenario:
        return Assurance.EXHAUSTIVE
    if not verdict.contributions and verdict.assurance in {*COMPLETE, Assurance.BOUNDED, Assurance.SAMPLED}:
        return verdict.assurance
    scope = scope_of_holding(verdict)
    was_stopped = verdict.assurance is Assurance.VIOLATED and not verdict.contributions and verdict.census.frontier
    is_open = was_stopped and scope is Assurance.EXHAUSTIVE and result.kind != "liveness"
    return Assurance.INCONCLUSIVE if is_open else scope


def word_of_log(found: Conformance) -> Word:
    return Word.UNKNOWN if found.is_empty else _OF_LOG.get(found.answer, Word.UNKNOWN)


def word_of_history(found: Consistency) -> Word:
    return Word.UNKNOWN if found.is_empty else _OF_HISTORY.get(found.answer, Word.UNKNOWN)


def engine_name(engine: str) -> str:
    """The name of the engine of a verdict. The plain search has one name, whichever code has run it."""
    return "plain" if engine in ("native", "interpreter") else engine
