"""The results for the liveness properties of a module, from the search for its fair runs."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from typing import NamedTuple

from quorate.search.options import Options
from quorate.search.progress import OnProgress, stage_progress
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.support.plurals import count
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NodeFlag, Runtime, open_runtime
from quorate.tla.direct.model.system import Claim, System
from quorate.tla.direct.results.replay import Replay, undecided_result
from quorate.tla.direct.results.sampling import Sampler
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.results.verdicts import was_resumed, with_results
from quorate.tla.direct.search.liveness import AllStates, FairRunSearch
from quorate.tla.direct.search.safety import FIRST_GOAL, Breaks
from quorate.tla.reference import Evaluator
from quorate.tla.reporting.soundness import NO_BEHAVIOUR
from quorate.verdict import Assurance, PropertyResult, Status, Verdict, cut_text


class LivenessCheck(NamedTuple):
    """Decides the liveness properties of a module.

    It uses no view and no declared symmetry, which can hide fair runs.
    """

    system: System
    reference: Evaluator
    flagged: FlaggedPlaces
    options: Options
    progress: OnProgress

    def open_runtime(self, budget: Budget) -> AbstractContextManager[Runtime]:
        return open_runtime(Kernel.FAIR, self.system.lowering, self.system.model.order, budget, self.flagged)

    def undecided_claims(self, verdict: Verdict) -> list[Claim]:
        return [each for each in self.system.liveness_claims if undecided_result(each) in verdict.properties]

    def decide(
        self,
        verdict: Verdict,
        opened: AbstractContextManager[Runtime],
        breaks: Callable[[], Breaks],
        stored: AllStates | None = None,
    ) -> Verdict:
        """Adds the results for the open claims to those for safety. Raises UndefinedInGraph.

        The runtime has `Kernel.FAIR`. `stored` is a complete search in it. Any other search takes the `breaks`.
        """
        system = self.system
        claims = self.undecided_claims(verdict)
        ignored = self._ignored_reductions(verdict)
        results = {each: undecided_result(each) for each in claims}
        progress = stage_progress(self.progress, f"fair runs without {ignored}" if ignored else "fair runs")
        try:
            with opened as runtime:
                runs = FairRunSearch(system, runtime, claims, stored, breaks)
                try:
                    runs.search(self.options, progress)
                except STOPS as stop:
                    verdict = replace(verdict, cut=cause_of(stop))
                if ignored:
                    verdict = replace(
                        verdict, notes=(*verdict.notes, self._reductions_note(verdict, ignored, runs.extra_states))
                    )
                elif stored and stored.orbits and runs.extra_states:
                    note = f"the search for fair runs took {count(runs.extra_states, 'state')} of its own"
                    verdict = replace(verdict, notes=(*verdict.notes, note))
                results |= self.confirm_violations(runtime, runs)
                if not verdict.cut:
                    held = [each for each in claims if each not in runs.violations]
                    may_clash = bool(self.flagged.places[NodeFlag.INCOMPARABLE])
                    sampler = Sampler(system, self.reference, self._make_replay(runtime), may_clash=may_clash)
                    sampler.check_fair_runs(runs.behaviour, held, runs.max_depth)
                    met = self._cutting_constraints_text(verdict)
                    results |= {each: _unviolated_result(each, runs, met) for each in held}
        except STOPS as stop:
            verdict = replace(verdict, cut=cause_of(stop))
        final = [
            replace(result, message=result.message or cut_text(verdict.cut))
            if result.status is Status.UNKNOWN
            else result
            for result in results.values()
        ]
        if undecided := [each for each in final if each.status is Status.UNKNOWN or each.is_error]:
            reason = "; ".join(f"{each.name} is not decided: {each.message}" for each in undecided)
            verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=reason, error_free=None)
        return with_results(verdict, final)

    def confirm_violations(self, runtime: Runtime, runs: FairRunSearch) -> dict[Claim, PropertyResult]:
        """Replay the runs that a search has found. This replaces the loaded model."""
        system = self.system
        runtime.load_model(system.root_node(system.roots()), system.variables, FIRST_GOAL)
        replay = self._make_replay(runtime)
        return {claim: replay.confirm_liveness_violation(claim, lasso) for claim, lasso in runs.violations.items()}

    def _make_replay(self, runtime: Runtime) -> Replay:
        return Replay(self.system, self.reference, TraceBuilder(self.system, runtime))

    def _cutting_constraints_text(self, verdict: Verdict) -> str:
        """Return the constraints that may have cut a step, as the configuration names them.

        The census is of the search for safety. With a view, that can end before it meets a constraint.
        A checkpoint of an earlier version does not say whether a constraint has dropped an initial state.
        """
        sections = {each.name: "ACTION_CONSTRAINT" for each in self.system.constraints if each.is_of_steps}
        met = [text.removeprefix("constraint ") for text, _ in verdict.census.bounds]
        if not met and was_resumed(verdict):
            met = [each.name for each in self.system.constraints if not each.is_of_steps]
        names = dict.fromkeys(each.name for each in self.system.constraints) if self.system.model.config.view else met
        return " or ".join(f"`{sections.get(name, 'CONSTRAINT')} {name}`" for name in names)

    def _ignored_reductions(self, verdict: Verdict) -> str:
        """Name the sections of the configuration that have reduced the search for safety."""
        config = self.system.model.config
        sections = {"VIEW": config.view, "SYMMETRY": config.symmetry if verdict.census.symmetry else None}
        return " and ".join(f"`{section} {word.text}`" for section, word in sections.items() if word)

    def _reductions_note(self, verdict: Verdict, ignored: str, states: int) -> str:
        extent = f"{'was stopped after' if verdict.cut else 'took'} {count(states, 'state')} of its own"
        note = f"the search for fair runs ignores {ignored}, which could hide one, and {extent}"
        may_be_unbounded = verdict.cut and self.system.model.config.view
        return f"{note}; if the view hides a counter, bound it with a `CONSTRAINT`" if may_be_unbounded else note


def _unviolated_result(claim: Claim, runs: FairRunSearch, met: str) -> PropertyResult:
    """Return the result for a property that no fair run within the constraints violates.

    `met` names the constraints that cut steps.
    """
    is_cut = bool(met)
    if is_cut and runs.behaviour is None:
        fix = "allow more states, or let the fair actions end by guards of their own"
        return replace(undecided_result(claim), message=f"every fair run leaves the constraints ({met}); {fix}")
    cause = f", perhaps only because of {met}" if is_cut else ""
    vacuous = f"vacuous: its premise is never true{cause}" if claim in runs.vacuous else ""
    vacuous = NO_BEHAVIOUR if runs.behaviour is None else vacuous
    message = "; ".join(filter(None, (vacuous, "only within the constraints" * is_cut)))
    return replace(
        undecided_result(claim), status=Status.HOLDS, message=message, vacuous=bool(vacuous), only_within_bounds=is_cut
    )
