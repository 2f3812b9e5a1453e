"""Checks one instance. The command line, the API, `ci` and pytest all use this module."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from quorate import engines
from quorate.explore.answer import Answer, End
from quorate.explore.check import check
from quorate.explore.engine import Engine
from quorate.explore.forecast import Forecast, command_line
from quorate.explore.problem import Options, Problem
from quorate.explore.progress import OnProgress, Progress
from quorate.language import ir
from quorate.source import Diagnostic, SpecError
from quorate.support.frozen import frozen
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.native.disk.storage import Storage
    from quorate.steering.route import Route

SLOW = 2.0
"""The seconds of a plain search after which the reduced one is suggested, if only the deadlock check prevents it."""


@frozen
class Invocation:
    """The arguments that a recommended command must repeat, including the instance if one was selected."""

    instance: str | None
    arguments: Sequence[str] = ()


def check_instance(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    options: Options,
    progress: OnProgress = None,
    *,
    engine: ir.EngineChoice = "auto",
    route: Route | None = None,
    storage: Storage | None = None,
    invocation: Invocation | None = None,
    may_hunt: bool = True,
) -> Verdict:
    """The verdict of a steered search if there is a `route`, and otherwise of a search of the whole instance.

    An instance that expects a violation `by hunt` is hunted instead, unless an option requires a search. Raises
    SpecError if the instance cannot be explored in this way.
    """
    chosen = engines.engine(engine)
    if storage is not None:
        return check(spec, decl, options, progress, engine=engines.with_storage(chosen, storage))
    advised = replace(chosen, explore=SearchAdviser(chosen, spec, invocation or Invocation(decl.name)).explore)
    if route is not None:
        from quorate.steering.route import follow

        if engine == "bmc":
            raise unsteerable("--engine bmc")
        return follow(spec, decl, route, [advised.answer], options, progress)
    if may_hunt and decl.is_hunted and engine == "auto" and options.depth is None:
        from quorate.hunt.hunt import as_expected

        return as_expected(spec, decl, options, progress)
    return check(spec, decl, options, progress, engine=advised)


def unsteerable(option: str) -> SpecError:
    """The error for an option that needs a search of the whole instance."""
    message = f"`{option}` does not work with `--from` or waypoints"
    return SpecError([Diagnostic("Q0713", message, hint=f"remove `{option}`")])


@frozen
class SearchAdviser:
    """Searches with an engine, and recommends a better command for a long search: a hunt, or the reduced search."""

    engine: Engine
    spec: ir.Spec
    invocation: Invocation

    def explore(self, problem: Problem, options: Options, progress: OnProgress) -> Answer:
        forecast = Forecast(options, self._command("hunt"))

        @cache
        def reduce() -> str:
            return self._to_reduce(problem, options)

        def report(now: Progress) -> None:
            warning = forecast.warning_after(now)
            if progress is not None:
                is_slow = now.growth is not None and now.growth.seconds > SLOW
                progress(replace(now, warning=warning or (reduce() if is_slow else "") or now.warning))

        answer = self.engine.answer(problem, options, report)
        ran_out = answer.end in (End.TIME, End.MEMORY) and answer.engine == "native"
        notes = (reduce() if ran_out else "", forecast.note(answer))
        return replace(answer, notes=(*answer.notes, *filter(None, notes)))

    def _to_reduce(self, problem: Problem, options: Options) -> str:
        """The advice to use the reduced search. It is empty unless only the deadlock check prevents that search."""
        if self.engine.name != "auto" or not problem.deadlock:
            return ""
        if not engines.gains_by_reduction(replace(problem, deadlock=False), options):
            return ""
        command = self._command("check", "--engine", "reduced")
        return f"only the deadlock check prevents a reduced search. To check all else with fewer states, run: {command}"

    def _command(self, name: str, *more: str) -> str:
        return command_line(name, self.spec, self.invocation.instance, [*self.invocation.arguments, *more])
