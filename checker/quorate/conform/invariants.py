"""The invariants on a trace: it fails if each run that fits its events violates one.

The search for a run knows no invariants. If the run that it finds violates one, the search is repeated with a spec
that asserts this invariant after each step. So it then tries all orders and choices that the invariant can see.
"""

from dataclasses import replace

from quorate.conform.pieces.piece_check import Findings, PieceJob, ShownRejection, TooManyElements, check_piece
from quorate.conform.replay import INEXACT, InvariantClause, ReplayResult, TraceSpec, Violation, replay
from quorate.conform.stepping.foldable import FoldingAnalysis
from quorate.language import ir
from quorate.language.elaborate.assertions import assertion_statement
from quorate.language.ir import build
from quorate.language.traverse import with_fresh_uids
from quorate.source import SpecError
from quorate.support.budget import STOPS
from quorate.verdict import Deviation, EventAtFault, Obstacle


def judge_invariants(job: PieceJob, prepared: TraceSpec, found: Findings) -> tuple[Findings, ReplayResult]:
    """The findings for a whole trace, if its run must also satisfy the invariants."""
    if found.deviations or found.stopped or not found.events:
        return found, prepared.result_without_replay("there is no run")
    if found.run is None:
        return found, prepared.result_without_replay(INEXACT)
    asserted: list[tuple[InvariantClause, bool]] = []  # each with whether it is also asserted before a step
    try:
        while found.run is not None and (violation := (replayed := replay(job, prepared, found.run)).violation):
            new = violation.clause, violation.steps == 0
            if new in asserted:  # the run has no step
                return _with_violation(found, violation, "other first states were not tried"), replayed
            asserted.append(new)
            others = _search_again(_asserting_job(job, prepared, asserted))
            if others.run is None:
                doubt = _why_uncertain(others)
                return _with_violation(replace(found, notes=others.notes, cut=others.cut), violation, doubt), replayed
            found = others
    except STOPS as reason:
        return found.with_stop_reason(reason), prepared.result_without_replay("the check was stopped")
    return found, replayed


def _search_again(job: PieceJob) -> Findings:
    try:
        return check_piece(job, Findings())
    except SpecError, TooManyElements:
        return Findings(stopped="the invariant needs an instance that is too large")


def _asserting_job(job: PieceJob, prepared: TraceSpec, asserted: list[tuple[InvariantClause, bool]]) -> PieceJob:
    formulas = [build.old(clause.formula) if is_before else clause.formula for clause, is_before in asserted]

    def asserting(action: ir.ActionDecl) -> ir.ActionDecl:
        added = (assertion_statement(None, with_fresh_uids(each), each.span) for each in formulas)
        return replace(action, ghost_updates=(*action.ghost_updates, *added))

    spec = replace(prepared.with_history, actions=tuple(map(asserting, prepared.with_history.actions)))
    foldable = FoldingAnalysis(spec, job.trace.header.nodes, job.trace.header.constants, job.overrides)
    return replace(job, spec=spec, unasserted=prepared.searched, foldable=foldable, all_deviations=False)


def _why_uncertain(others: Findings) -> str:
    """Why a run without a violation can exist, although the search for one has failed; empty if it cannot."""
    if not others.deviates:
        return others.stopped or next((each.doubt for each in others.deviations), INEXACT)
    return "in another run, it or a step is undefined" if others.has_undefined_step else ""


def _with_violation(found: Findings, violation: Violation, doubt: str) -> Findings:
    name, event, where = violation.clause.name, violation.event, violation.event.where
    obstacle = Obstacle(name, "invariant", clause=violation.explanation, place=violation.explanation.place)
    node = None if event.node is None else str(event.node)
    fault = EventAtFault(where.file, where.line, where.text, node, event.action, (obstacle,), event.code)
    doubt = doubt and f"one run that fits violates `{name}`, and it is open whether all do: {doubt}"
    code = () if event.code is None else (event.code,)
    action = event.action or "event without a name"
    deviation = Deviation(action, f"`{name}` is violated", fault, 1, ((where.file, where.line),), code, doubt)
    shown = ShownRejection(fault, violation.events, violation.steps, violation.trace)
    return replace(found, deviations=(deviation,), shown=shown)
