"""The `Checker` for an instance of a spec."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING

from quorate.check.checker import DEFAULT_METHOD, Check, Method
from quorate.check.scenarios.verdicts import check_only_scenarios, check_with_scenarios, scenario_agenda
from quorate.language import ir
from quorate.language.analyses.liveness import checked_liveness
from quorate.language.passes.claims import without_liveness
from quorate.search.agenda import instance_agenda, open_results
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.check.beyond.search import SearchBeyond
    from quorate.check.dumps import Dump
    from quorate.check.steering.route import Route
    from quorate.hunt.rounds import Hunt
    from quorate.interpret.watching import Watcher
    from quorate.search.options import Options
    from quorate.search.progress import OnProgress
    from quorate.search.visited import VisitedStates
    from quorate.search.walks import Walks
    from quorate.source import Diagnostic
    from quorate.support.work import Meter
    from quorate.verdict import PropertyResult, StateGraph, Verdict
    from quorate.verdict.agenda import Item


@dataclass
class SpecChecker:
    """One instance of a spec. A `route` steers its check and its hunt, and a hunt also looks for the `witnesses`."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    path: str = ""
    watcher: Watcher | None = None
    route: Route | None = None
    witnesses: tuple[str, ...] = ()
    is_implied: bool = False
    """Whether a saved run has chosen the instance, so that a recommended command does not name it."""
    look_meters: dict[str, Meter] = field(default_factory=dict)
    """The work of the short look of each file. Checkers that share this also share that work."""

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def instance_name(self) -> str:
        return self.decl.name

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return ()  # all warnings about a spec come with its file

    @property
    def property_names(self) -> list[str]:
        return [each.name for each in (*self.spec.claims, *scenario_agenda(self.spec, self.decl))]

    def agenda(self) -> tuple[Item, ...]:
        return *instance_agenda(self.spec, self.decl), *scenario_agenda(self.spec, self.decl)

    def undecided_results(self, options: Options, *, liveness: bool = True) -> Sequence[PropertyResult]:
        results = open_results(self.spec, self.decl, deadlock=options.deadlock)
        return [result for result in results if liveness or result.kind != "liveness"]

    def can_use_disk(self) -> bool:
        return True

    def check(self, options: Options, progress: OnProgress = None, method: Method = DEFAULT_METHOD) -> Check:
        from quorate.check.instance import Invocation, check_instance

        if method.only_scenarios:
            return Check(self.add_watches(check_only_scenarios(self.spec, self.decl, options.budget)))
        spec, decl = (self.spec, self.decl) if method.liveness else _drop_liveness(self.spec, self.decl)
        kept: list[VisitedStates] = []
        if method.keeps_states:
            options = replace(options, symmetry=_symmetry_for_dump(decl, options), keep_states=kept.append)
        beyond = self._prepare_search_beyond(spec, decl, options, method)
        search = partial(
            check_instance,
            spec,
            decl,
            options if beyond is None else replace(options, is_refuted=beyond.is_refuted),
            progress,
            engine=method.engine,
            route=self.route,
            storage=method.storage,
            invocation=Invocation(None if self.is_implied else decl.name, options.arguments),
            may_hunt=method.may_hunt,
        )
        verdict = self.add_watches(check_with_scenarios(self.spec, self.decl, options.budget, search))
        return _SpecCheck(verdict, self, beyond, method.grow_seconds, kept)

    def _prepare_search_beyond(
        self, spec: ir.Spec, decl: ir.InstanceDecl, options: Options, method: Method
    ) -> SearchBeyond | None:
        is_short = method.grow_seconds is None
        if is_short and not method.looks:
            return None
        from quorate.check.beyond.search import SearchBeyond

        search = SearchBeyond(spec, decl, options)
        if is_short:
            search.meter = self.look_meters.setdefault(self.path, search.meter)
        return search

    def hunt(self, plan: Hunt, options: Options, progress: OnProgress = None) -> Verdict:
        from quorate.hunt.hunt import hunt

        if self.route is None:
            return self.add_watches(hunt(self.spec, self.decl, plan, options, progress, self.witnesses))
        from quorate.check.steering.hunting import hunt_along

        return self.add_watches(hunt_along(self.spec, self.decl, self.route, plan, options, progress, self.witnesses))

    def sample(self, rounds: int, options: Options, progress: OnProgress = None) -> Verdict:
        from quorate.hunt.sampled import run_sample_hunt

        search = partial(run_sample_hunt, self.spec, self.decl, rounds, options, progress)
        verdict = check_with_scenarios(self.spec, self.decl, options.budget, search)
        return self.add_watches(replace(verdict, agenda=self.agenda()))

    def simulate(self, walks: Walks, options: Options, progress: OnProgress = None) -> Verdict:
        from quorate.native.walks.sampling import sample
        from quorate.search.interpreted.simulate import simulate

        return self.add_watches(simulate(self.spec, self.decl, walks, options, progress, sampler=sample))

    def state_graph(self, purpose: str, max_states: int, options: Options, progress: OnProgress) -> StateGraph:
        from quorate.search.interpreted.state_graph import state_graph

        return state_graph(self.spec, self.decl, max_states, options, progress)

    def add_watches(self, verdict: Verdict) -> Verdict:
        return verdict if self.watcher is None else self.watcher.annotate_verdict(verdict)


@frozen
class _SpecCheck(Check):
    checker: SpecChecker
    beyond: SearchBeyond | None
    grow_seconds: float | None
    kept: list[VisitedStates]

    def look_beyond(self, progress: OnProgress = None) -> Verdict:
        if self.beyond is None:
            return self.verdict
        if self.grow_seconds is None:
            verdict = self.beyond.add_short_look(self.verdict, progress)
        else:
            verdict = self.beyond.search_larger_instances(self.verdict, self.grow_seconds, progress)
        return verdict if verdict.look is None else self.checker.add_watches(verdict)

    @contextmanager
    def open_dump(self) -> Iterator[Dump | None]:
        from quorate.check.dumps import spec_dump

        yield spec_dump(self.checker.spec, self.kept.pop()) if self.kept else None


def _drop_liveness(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[ir.Spec, ir.InstanceDecl]:
    """Return the spec without its liveness properties, and the instance without its expectations about them."""
    skipped = {claim.name for claim in checked_liveness(spec, decl)}
    expected = (line for line in decl.expected if not (isinstance(line, ir.ExpectViolated) and line.name in skipped))
    return without_liveness(spec), replace(decl, expected=tuple(expected))


def _symmetry_for_dump(decl: ir.InstanceDecl, options: Options) -> bool | None:
    """No symmetry reduction, unless an option or an expectation asks for it."""
    is_expected = any(isinstance(line, ir.ExpectStates) and line.up_to_symmetry for line in decl.expected)
    return options.symmetry if is_expected else bool(options.symmetry)
