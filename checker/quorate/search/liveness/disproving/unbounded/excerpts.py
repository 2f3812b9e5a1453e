"""The part of a repeated run that a report shows, with its trace and its words."""

from contextlib import suppress
from dataclasses import replace

from quorate.interpret.runs import Run
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT
from quorate.search.liveness.advice import changing_messages_advice
from quorate.search.liveness.disproving.classification import BEYOND_INSTANCE
from quorate.search.liveness.disproving.longer.counterparts import Counterparts
from quorate.search.liveness.disproving.longer.resizing import replay_whole_run
from quorate.search.liveness.disproving.unbounded.attempt import OBSTACLES
from quorate.search.liveness.disproving.unbounded.unrolling import RepeatedRun
from quorate.search.liveness.disproving.unbounded.view import ClauseView
from quorate.search.liveness.results import declared_steps, violation_result
from quorate.verdict import PropertyResult, Repetition
from quorate.verdict.notes import Note, note_text


def result_with_run(view: ClauseView, run: Run, loop_from: int | None = None) -> PropertyResult:
    """Return the result with the trace of a run of a view. Raises NotARun."""
    target = view.target
    with view.system.unmetered():
        return violation_result(view.system.interpreter, target.property_, target.clause, target.names, run, loop_from)


class RunExcerpt:
    """A run up to the state `end`, in orders that are no longer than it needs. Its loop begins in the state `start`.

    `uses` has the bounds of which each round needs more.
    """

    def __init__(self, run: RepeatedRun, start: int, end: int) -> None:
        self.view = run.view
        self.run = Run(run.states[0], tuple(run.steps[:end]))
        self.start = start
        self.is_lasso = run.is_closed and run.states[start] == run.states[end]
        bounds = run.system.bounds
        first, last = (run.view.abstract_state(run.states[run.rounds[at]]) for at in (len(run.rounds) // 2, -1))
        self.uses = [] if self.is_lasso else run.moving_orders
        self.uses += dict.fromkeys(name for step in run.steps[start:end] for name in bounds.limits_of(step.action))
        self.uses += ["messages"] if not self.is_lasso and first.extent[-1] < last.extent[-1] else []
        tops = map(max, zip(*(run.view.abstract_state(state).tops for state in self.run.states), strict=True))
        self.sizes = {name: max(top + 1, size) for top, (name, size) in zip(tops, bounds.counters.items(), strict=True)}
        with suppress(*OBSTACLES), run.system.unmetered():
            self._shorten_orders()

    def _shorten_orders(self) -> None:
        small = ClauseView(self.view.system.with_sizes(self.sizes.values()), self.view.target)
        again = replay_whole_run(self.run, small.system.interpreter)
        if again is not None and (not self.is_lasso or again.states[self.start] == again.states[-1]):
            longer = Counterparts(small.system.interpreter, self.view.system)
            goal = self.view.violation.goal
            pairs = zip(again.states, self.run.states, strict=True)
            if all(longer.agree(state, real) and small.violation.goal(state) == goal(real) for state, real in pairs):
                self.view, self.run = small, again

    def result(self, advice: str = "", *, forever: bool = True) -> PropertyResult:
        """Return the violation in which the loop repeats, `forever` or so far."""
        is_finite = self.view.target.clause.form == "always"
        result = result_with_run(self.view, self.run, self.start if self.is_lasso and not is_finite else None)
        spec = self.view.system.interpreter.spec
        assert result.trace is not None
        if is_finite or not self.uses:
            return replace(result, message=BEYOND_INSTANCE if is_finite else note_text(advice, BEYOND_INSTANCE))
        uses = " and ".join(
            f"more {n}" if n in (*ACTION_KINDS_BY_LIMIT, "messages") else f"a higher {n}" for n in self.uses
        )
        start = len(declared_steps(spec, self.run.steps[: self.start]))
        message = f"each round takes {uses}" + ", so only the bounds of the instance end this run" * forever
        fair = {action.qualified for action in spec.actions if action.fairness is not None}
        counted = (step.action for step in result.trace.steps[start:] if step.kind in ("crash", "partition", "timeout"))
        if name := next((action_name for action_name in counted if action_name not in fair), None):
            hint = f"`assuming no {name}` would claim that this step eventually stops for good in the real system"
            message = note_text(Note(message, hint))
        if not self.is_lasso:
            message = note_text(message, changing_messages_advice(spec, self.run.steps[self.start :]))
        trace = result.trace if self.is_lasso else replace(result.trace, repeats=Repetition(start, uses, forever))
        return replace(result, trace=trace, message=message)
