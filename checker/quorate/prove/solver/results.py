"""The result of one obligation, and its form in a verdict."""

from dataclasses import field
from typing import Literal

from quorate.interpret.spans import span_place
from quorate.prove.planning.obligations import Obligation
from quorate.prove.solver.phases import Query
from quorate.prove.solver.smtlib import Script
from quorate.support.frozen import frozen
from quorate.verdict import Diagnosis, InductionFailure, ObligationResult, Status

_STATUS = {"proved": Status.HOLDS, "refuted": Status.VIOLATED, "unknown": Status.UNKNOWN}


@frozen
class DischargeResult:
    """The result of one obligation.

    `used`: the facts in the unsat core of the successful query. `failure`: a counterexample. `seconds`: the time that
    solvers worked, without waiting. `script`, `query`: the text and the settings of the successful query.
    A result that `has_known_core` lacks them: an earlier query has proved the same goal from the same `used` formulas.
    """

    obligation: Obligation
    status: Literal["proved", "refuted", "unknown"]
    how: str = ""
    used: tuple[str, ...] = ()
    seconds: float = 0.0
    tried: tuple[str, ...] = ()
    failure: InductionFailure | None = None
    reason: str = ""
    diagnosis: Diagnosis | None = None
    recalled: bool = False
    script: Script | None = field(default=None, repr=False)
    query: Query | None = field(default=None, repr=False)
    has_known_core: bool = False


def to_obligation_result(r: DischargeResult) -> ObligationResult:
    """The result of one obligation, in the form that verdicts use."""
    o = r.obligation
    return ObligationResult(
        name=o.name,
        kind=o.kind,
        property=o.subject,
        action=o.action,
        status=_STATUS[r.status],
        how=r.how,
        used=r.used,
        seconds=r.seconds,
        place=span_place(o.place),
        action_place=span_place(o.path.span) if o.path is not None else None,
        message=r.reason,
        tried=r.tried,
        failure=r.failure,
        diagnosis=r.diagnosis,
        recalled=r.recalled and r.status != "proved",
    )
