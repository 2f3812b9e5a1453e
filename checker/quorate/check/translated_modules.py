"""Checks a module of TLA+ as the spec that it is translated to."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.check.instance import Invocation, check_instance
from quorate.hunt.hunt import hunt
from quorate.hunt.sampled import run_sample_hunt
from quorate.interpret.watching import Watcher
from quorate.language.passes.claims import without_liveness
from quorate.search.agenda import instance_agenda, open_results
from quorate.search.interpreted.simulate import simulate
from quorate.tla.importer import import_as_fallback

if TYPE_CHECKING:
    from quorate.hunt.rounds import Hunt
    from quorate.language.ir import EngineChoice, InstanceDecl, Spec
    from quorate.native.disk.storage import Storage
    from quorate.search.interpreted.simulate import Walks
    from quorate.search.problem import Options
    from quorate.search.progress import OnProgress
    from quorate.source import Diagnostic
    from quorate.tla.direct.search.stored_states import StoredStates
    from quorate.tla.direct.walks.stepping import Stepper
    from quorate.tla.loading import LoadedModule
    from quorate.tla.request import Request
    from quorate.verdict import PropertyResult, Verdict
    from quorate.verdict.agenda import Item


class TranslatedCheck:
    """The `ModuleChecker` for a module that is not checked directly, for this `reason`. Raises SpecError.

    `spec_watches` are expressions in the notation of the translation.
    """

    def __init__(self, request: Request, reason: Exception, spec_watches: Sequence[str] = ()) -> None:
        self._instance_name = request.instance
        self._why_not_direct = reason
        self._import = import_as_fallback(request, reason)
        self._watcher = Watcher(self._import.loaded.spec, spec_watches) if spec_watches else None
        for expression in (*request.spec_invariants, *spec_watches):
            self._import.require_root_names(expression)

    @property
    def module(self) -> LoadedModule:
        return self._import.module

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._import.warnings

    @property
    def initial_predicates(self) -> set[str]:
        runs = self._import.runs
        return {runs.property_names.get(name, name) for name, own in runs.written.properties.items() if own.is_initial}

    def undecided_results(self, options: Options, *, liveness: bool = True) -> list[PropertyResult]:
        spec = self._import.loaded.spec
        results = open_results(spec, spec.instances[0], deadlock=options.deadlock)
        return [
            self._import.runs.with_module_name(result) for result in results if liveness or result.kind != "liveness"
        ]

    def agenda(self) -> tuple[Item, ...]:
        spec = self._import.loaded.spec
        items = map(self._import.runs.with_module_name, instance_agenda(spec, spec.instances[0]))
        return tuple(replace(item, place=None) for item in items)

    def check(
        self,
        options: Options,
        progress: OnProgress = None,
        *,
        engine: EngineChoice = "auto",
        liveness: bool = True,
        storage: Storage | None = None,
        keep: Callable[[StoredStates], None] | None = None,
    ) -> Verdict:
        if storage or keep:
            raise self._why_not_direct
        if options.symmetry is None:
            options = replace(options, symmetry=self.module.model.config.symmetry is not None)

        def search(spec: Spec, decl: InstanceDecl, options: Options) -> Verdict:
            spec = spec if liveness else without_liveness(spec)
            invocation = Invocation(None, options.arguments)
            return check_instance(spec, decl, options, progress, engine=engine, invocation=invocation)

        return self._search_spec(options, search)

    def hunt(self, plan: Hunt, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(options, lambda spec, decl, options: hunt(spec, decl, plan, options, progress))

    def sample(self, rounds: int, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(
            options, lambda spec, decl, options: run_sample_hunt(spec, decl, rounds, options, progress)
        )

    def simulate(self, walks: Walks, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(options, lambda spec, decl, options: simulate(spec, decl, walks, options, progress))

    def open_stepper(self, options: Options) -> AbstractContextManager[Stepper]:
        raise self._why_not_direct

    def _search_spec(self, options: Options, search: Callable[[Spec, InstanceDecl, Options], Verdict]) -> Verdict:
        """Return the verdict of a search of the spec, in the terms of the module."""

        def search_with_spec_names(spec: Spec, decl: InstanceDecl) -> Verdict:
            verdict = search(spec, decl, self._import.search_options(options))
            return self._watcher.annotate_verdict(verdict) if self._watcher else verdict

        return replace(self._import.run_search(search_with_spec_names), instance=self._instance_name)
