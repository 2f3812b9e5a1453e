"""Advice for a deadlock that may be the intended end of a run: how to declare it `terminal`."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.search.answer import DEADLOCK, Answer
from quorate.verdict import Verdict
from quorate.verdict.notes import Note, note_text


def terminal_advice(interpreter: Interpreter, answer: Answer, verdict: Verdict) -> Iterator[str]:
    """Yield advice on how to declare a deadlock `terminal`, if the verdict has an unexpected one."""
    deadlock = next((finding for finding in answer.found if finding.subject == DEADLOCK), None)
    if deadlock is None or all(result.kind != "deadlock" for result in verdict.failures):
        return
    if (goal := _last_reached(interpreter, deadlock.run)) is None:
        fact = ""
        advice = (
            "if the deadlock is an intended end, add a line `terminal`, and indent a formula for such states below it; "
            "`allow deadlock` in an instance accepts every end"
        )
    else:
        lines = ", then ".join(f"`{clause.span.text}`" for clause in goal.clauses)
        fact = f"{goal.name} is true in the deadlock"
        advice = f"if a run may end in every such state, add a line `terminal`, and indent below it: {lines}"
    yield note_text(Note(fact, advice))


def _last_reached(interpreter: Interpreter, run: Sequence[State]) -> ir.Property | None:
    """Return the `reachable` that becomes true latest, of those that are true at the end but not at first."""
    by_step: dict[int, ir.Property] = {}
    for goal in interpreter.spec.properties:
        has_comment = any("#" in clause.span.text for clause in goal.clauses)  # it would hide the rest of the line
        if goal.kind == "reachable" and not has_comment:
            with suppress(EvaluationError):
                values = [interpreter.holds(goal.clauses, state) for state in run]
                if values[-1] and not values[0]:
                    by_step[values.index(True)] = goal
    return by_step[max(by_step)] if by_step else None
