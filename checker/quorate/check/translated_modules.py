"""Checks a module of TLA+ as the spec that it is translated to."""

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.check.checker import Method
from quorate.check.instance import Invocation, check_instance
from quorate.hunt.hunt import hunt
from quorate.hunt.sampled import run_sample_hunt
from quorate.language.passes.claims import without_liveness
from quorate.search.agenda import instance_agenda, open_results
from quorate.search.interpreted.simulate import simulate
from quorate.tla.errors import Refusal
from quorate.tla.importing.importer import import_as_fallback

if TYPE_CHECKING:
    from quorate.hunt.rounds import Hunt
    from quorate.language.ir import InstanceDecl, Spec
    from quorate.search.capabilities import Unavailable
    from quorate.search.options import Options
    from quorate.search.progress import OnProgress
    from quorate.search.walks import Walks
    from quorate.source import Diagnostic
    from quorate.tla.loading import LoadedModule
    from quorate.tla.request import Request
    from quorate.verdict import PropertyResult, Verdict
    from quorate.verdict.agenda import Item


class TranslatedCheck:
    """Searches a module that is not checked directly, for this `reason`, which each verdict names. Raises SpecError."""

    def __init__(self, request: Request, reason: Refusal | Unavailable) -> None:
        self._instance_name = request.instance
        self._import = import_as_fallback(request, reason)
        why = reason.message if isinstance(reason, Refusal) else reason
        self._note = f"the module's translation was searched, because {why}; see `quorate explain translation`"

    @property
    def module(self) -> LoadedModule:
        return self._import.module

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return self._import.warnings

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

    def check(self, options: Options, progress: OnProgress, method: Method) -> Verdict:
        """Search all states in memory. The engines take turns, unless the method names the plain search."""
        if options.symmetry is not False:
            options = replace(options, symmetry=self.module.model.config.symmetry is not None)

        def search(spec: Spec, decl: InstanceDecl, options: Options) -> Verdict:
            spec = spec if method.liveness else without_liveness(spec)
            invocation = Invocation(None, options.arguments)
            return check_instance(
                spec, decl, options, progress, invocation=invocation, may_hunt=method.engine != "plain"
            )

        return self._search_spec(options, search)

    def hunt(self, plan: Hunt, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(options, lambda spec, decl, options: hunt(spec, decl, plan, options, progress))

    def sample(self, rounds: int, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(
            options, lambda spec, decl, options: run_sample_hunt(spec, decl, rounds, options, progress)
        )

    def simulate(self, walks: Walks, options: Options, progress: OnProgress = None) -> Verdict:
        return self._search_spec(options, lambda spec, decl, options: simulate(spec, decl, walks, options, progress))

    def _search_spec(self, options: Options, search: Callable[[Spec, InstanceDecl, Options], Verdict]) -> Verdict:
        """Return the verdict of a search of the spec, in the terms of the module."""

        def search_with_spec_names(spec: Spec, decl: InstanceDecl) -> Verdict:
            return search(spec, decl, self._import.search_options(options))

        verdict = self._import.run_search(search_with_spec_names)
        return replace(verdict, instance=self._instance_name, notes=(*verdict.notes, self._note))
