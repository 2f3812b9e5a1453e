"""The verdict about a module: its assumptions, and then its searches."""

import shlex
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from copy import copy
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.interpret.spans import span_place
from quorate.native.build import compiler_notes, find_compiler_fault
from quorate.search.capabilities import Unavailable, needs_compiler_error
from quorate.search.options import Options
from quorate.search.progress import OnProgress, stage_progress
from quorate.search.walks import ENDLESS, Walks
from quorate.source import Diagnostic
from quorate.support.budget import Budget, Stopwatch
from quorate.support.resource_limits import strict_guard
from quorate.tla.direct.assumptions import BRIEF_WORK, check_long_assumptions
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NodeFlag, NoValue, open_runtime
from quorate.tla.direct.model.effects import EffectLowering, refuse_uses
from quorate.tla.direct.model.registers import refuse_updates_in_several_modules, refuse_updates_in_values
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.postconditions import POSTCONDITION_KIND, Postconditions
from quorate.tla.direct.results.replay import DEADLOCK_RESULT, no_initial_state_error, undecided_result
from quorate.tla.direct.results.verdicts import (
    as_random_sample,
    as_timed_sample,
    mark_if_violated,
    without_compiled_code,
)
from quorate.tla.direct.search.by_reference import OrderedSearch
from quorate.tla.direct.search.stages import Searches
from quorate.tla.direct.search.views import with_tested_view
from quorate.tla.direct.walks.stepping import ModuleStepper
from quorate.tla.errors import Unsupported, nothing_to_leave_out_error
from quorate.tla.loading import CompatibilityWarning, LoadedModule, allow_deep_calls
from quorate.tla.request import Request
from quorate.tla.resolve.expressions import Op
from quorate.tla.resolve.model import Model
from quorate.verdict import Assurance, PropertyResult, Status, Verdict
from quorate.verdict.agenda import NO_DEADLOCK, NO_ERRORS, Item, Topic
from quorate.verdict.notes import gap_note

if TYPE_CHECKING:
    from quorate.hunt.rounds import Hunt
    from quorate.native.disk.storage import Storage
    from quorate.tla.direct.search.stored_states import StoredStates

_ENGINE = "native"
_WITHOUT_SYMMETRY = "the `SYMMETRY` is not used, because the module uses registers, random values or writes"
_REPEAT_DRAW = (
    "call `RandomElement` or `RandomSubset` in the action itself, as `quorate explain Q1103` describes, "
    "or test the property with a simulation"
)
_USE_CHECK = "search all states, as `quorate check` does"


class DirectCheck:
    """Checks a module with the evaluator. The constructor raises a Refusal."""

    def __init__(self, request: Request) -> None:
        self._request = request
        self._flagged = FlaggedPlaces()
        with allow_deep_calls(request.path):
            self.module = LoadedModule(request, is_exact=True, work=BRIEF_WORK)
            self._model, config = self.module.model, self.module.model.config
            named = {each.text for each in config.checked}
            assert self.module.host is not None
            self._host = host = self.module.host
            if host.has_exited and self.module.has_behaviour:
                raise Unsupported('`TLCSet("exit", TRUE)` is not supported in an `ASSUME`', None, "delete it there")
            if host.may_set_registers:
                refuse_updates_in_values(assumption.body for assumption in self._model.assumptions)
                refuse_updates_in_several_modules(self._model.assumptions)
            self._effects = effects = EffectLowering(self._model, self.module.reference, host)
            needs_search = named or (self.module.has_behaviour and not _is_placeholder(self._model))
            self._system = System(self._model, request.without, effects) if needs_search else None
            if unknown := {*request.without} - named - (self._system.left_out_fairness if self._system else set()):
                raise nothing_to_leave_out_error(min(unknown))
            self._postconditions = Postconditions(
                self.module, host, request.without, is_volatile=bool(effects.volatile)
            )
        self._ordered = [*self._system.ordered, *self._system.draws] if self._system else []  # for walks
        self.name = self._model.modules.root.name

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings about the module. They are complete after a verdict."""
        ties, incomparable = (self._flagged.places[flag] for flag in (NodeFlag.AMBIGUOUS, NodeFlag.INCOMPARABLE))
        return (
            *self.module.warnings(),
            *CompatibilityWarning.TIE.at_places([*self.module.reference.ambiguous, *ties]),
            *CompatibilityWarning.INCOMPARABLE.at_places([*incomparable, *self._host.incomparable]),
            *self.module.missed_key_warnings(
                [*self._flagged.places[NodeFlag.MISSED_KEY], *self.module.reference.missed_keys]
            ),
        )

    def find_obstacle_to_disk(self, budget: Budget) -> str:
        """Return what keeps the states in memory, such as a part that no search can repeat, or an empty text."""
        if self._system is None:
            return "a module that has only assumptions"
        if find_compiler_fault(budget):
            return "a machine without a C compiler"
        for use in (*self._effects.volatile, *self._effects.exits, *self._effects.inputs):
            return f"`{use.effect.value}`"
        return "a `POSTCONDITION`" if self._postconditions.results else "a random value" * self._host.has_drawn

    def undecided_results(self, options: Options, *, liveness: bool = True) -> list[PropertyResult]:
        """Return an undecided result for each property on the agenda."""
        if self._system is None:
            return []
        deadlock = [DEADLOCK_RESULT] * (options.deadlock and self._model.config.check_deadlock)
        of_runs = map(undecided_result, self._system.liveness_claims * liveness)
        of_safety = map(undecided_result, self._system.safety_claims)
        witnesses = (each.undecided_result for each in self._system.possible)
        return [*of_safety, *witnesses, *deadlock, *of_runs, *self._postconditions.results]

    def agenda(self) -> tuple[Item, ...]:
        return self._agenda_for(Options(), liveness=True)

    def _agenda_for(self, options: Options, *, liveness: bool) -> tuple[Item, ...]:
        items = (
            NO_DEADLOCK if each is DEADLOCK_RESULT else Item(Topic.PROPERTY, each.name, each.place)
            for each in self.undecided_results(options, liveness=liveness)
        )
        return *items, NO_ERRORS

    def check(
        self,
        options: Options,
        progress: OnProgress = None,
        *,
        liveness: bool = True,
        storage: Storage | None = None,
        keep: Callable[[StoredStates], None] | None = None,
    ) -> Verdict:
        """Search the module and return the verdict; see `Searches`.

        Raises a Refusal, and each of `STOPS` if it comes before the search. At a limit of the evaluator, it raises
        TooLarge or Unavailable.
        """
        post = copy(self._postconditions)
        if storage and (obstacle := self.find_obstacle_to_disk(options.budget)):
            raise Unsupported(f"{obstacle} is not supported with `--disk`", None, "remove `--disk`")
        if liveness and self._system and self._system.liveness_claims:
            refuse_uses(self._system.ordered, "together with liveness", _REPEAT_DRAW)
        is_in_order = self._needs_ordered_search()
        fault = "" if is_in_order or self._system is None else find_compiler_fault(options.budget)
        ordered = is_in_order or bool(fault)
        if (keep or options.coverage) and fault:
            raise needs_compiler_error("`--dump`" if keep else "`--coverage`", fault)
        if (keep or options.coverage) and is_in_order:
            refuse_uses(self._effects.volatile, "with a dump or with coverage", "remove that option")
        if self._effects.volatile:
            options = replace(options, symmetry=False)

        def search(searches: Searches, undecided: Verdict) -> Verdict:
            system, reference, host = self._system, self.module.reference, self._host
            assert system is not None

            def decide() -> Verdict:
                with host.restoring_registers():
                    if ordered:
                        return OrderedSearch(system, reference, host, options).decide(undecided, progress, post)
                    return searches.decide(undecided, options, progress, post)

            def search_without_view(limits: Options) -> Verdict:
                stage = stage_progress(progress, "without the view")
                if ordered:
                    further = OrderedSearch(system, reference, host, limits, uses_view=False).decide(undecided, stage)
                else:
                    further = searches.search_without_view(undecided, limits, stage)
                if further.census.states != verdict.census.states:
                    post.reopen_after_merging()
                return further

            with host.repeating_draws(self._model.variables) if system.draws and not ordered else nullcontext():
                verdict = decide()
                if self._effects.volatile and not ordered and self._model.config.symmetry:
                    verdict = replace(verdict, notes=(*verdict.notes, _WITHOUT_SYMMETRY))
                if not self._request.replaces_tlc:
                    verdict = with_tested_view(verdict, system, reference, options, search_without_view)
                return without_compiled_code(verdict, fault, options) if fault else verdict

        return self._run_search(options, liveness, search, storage, keep, post)

    def _walk_in_order(
        self, undecided: Verdict, walks: Walks, options: Options, progress: OnProgress, work: int = sys.maxsize
    ) -> Verdict:
        from quorate.tla.direct.walks.ordered import OrderedWalks

        assert self._system is not None
        walker = OrderedWalks(self._system, self.module.reference, self._host, options, walks, work)
        return walker.simulate(undecided, progress)

    def _needs_ordered_search(self) -> bool:
        """Whether a model with registers, random values or writes must be searched by the reference evaluator.

        If a view hides a variable, the order of the search decides which states are kept. Only the evaluator in C
        has a search for fair runs.
        """
        if (system := self._system) is None or not self._effects.volatile:
            return False
        return bool(system.ordered) or (system.has_hidden_variable and not system.liveness_claims)

    def hunt(self, plan: Hunt, options: Options, progress: OnProgress = None) -> Verdict:
        """Hunt for violations of safety and of liveness. Raises as `check`."""
        from quorate.tla.direct.walks.verdicts import hunt_module

        refuse_uses([*self._ordered, *self._effects.exits], "in a hunt", _USE_CHECK)
        self._require_system()
        if fault := find_compiler_fault(options.budget):
            raise needs_compiler_error("a hunt", fault)
        return self._run_search(
            options, True, lambda searches, open_: hunt_module(searches, open_, plan, options, progress)
        )

    def sample(self, rounds: int, options: Options, progress: OnProgress = None) -> Verdict:
        """Hunt for so many rounds, and pass as a sample if that finds nothing new. Raises as `check`."""
        from quorate.hunt.rounds import Hunt
        from quorate.hunt.sampled import accept_as_sample
        from quorate.tla.direct.walks.fair_hunting import NOT_VIOLATED

        verdict = self.hunt(Hunt(rounds=rounds), replace(options, ends_early=False), progress)
        undecided = (each for each in verdict.properties if each.status is Status.UNKNOWN)
        if any(each.kind == ClaimLevel.IN_RUNS.kind and each.message != NOT_VIOLATED for each in undecided):
            return verdict
        return accept_as_sample(verdict, rounds, options.known)

    def simulate(self, walks: Walks, options: Options, progress: OnProgress = None) -> Verdict:
        """Check the module on random walks, which test each step that they generate. Raises as `check`.

        In TLC's place, the first levels and some slower walks are also tested for liveness. Both come first, because
        the other walks may never end. If only the time ends those, each of the two gets a third of what is left.
        """
        from quorate.tla.direct.walks.ordered import LIVENESS_WORK, with_sampled_liveness
        from quorate.tla.direct.walks.verdicts import check_first_levels, simulate_safety

        def share_time() -> Options:
            if walks.number != ENDLESS or (seconds := options.budget.seconds_left) is None:
                return options
            return replace(options, budget=options.budget.sub_budget(seconds / 3))

        def search(searches: Searches, undecided: Verdict) -> Verdict:
            if self._ordered or self._effects.exits or find_compiler_fault(options.budget):
                return self._walk_in_order(undecided, walks, options, progress)
            if not (self._request.replaces_tlc and self._system and self._system.liveness_claims):
                return simulate_safety(searches, undecided, walks, options, progress)
            stage = stage_progress(progress, "fair runs")
            first = self._walk_in_order(undecided, walks, share_time(), stage, LIVENESS_WORK)
            if first.assurance is Assurance.SAMPLED:
                first = check_first_levels(searches, first, replace(share_time(), depth=walks.length), progress)
            if first.cut or (first.assurance is not Assurance.SAMPLED and options.stop_at_first):
                return first
            return with_sampled_liveness(simulate_safety(searches, undecided, walks, options, progress), first)

        return self._run_search(options, True, search)

    @contextmanager
    def open_stepper(self, options: Options) -> Iterator[ModuleStepper]:
        """Yield a stepper for the module during a `with` block. Raises as `check`."""
        system = self._require_system()
        refuse_uses([*self._ordered, *self._effects.unrepeatable.values()], "in single steps or in a graph", _USE_CHECK)
        with (
            self._host.restoring_registers(),
            open_runtime(Kernel.PLAIN, system.lowering, self._model.order, options.budget, self._flagged) as runtime,
        ):
            with allow_deep_calls(self._request.path):
                stepper = ModuleStepper(system, self.module.reference, runtime)
            yield stepper

    def _require_system(self) -> System:
        """Return the system, for work that needs states. Raises a Refusal if there are only assumptions."""
        if self._system is None:
            raise no_initial_state_error(self._model)
        return self._system

    def _run_search(
        self,
        options: Options,
        liveness: bool,
        search: Callable[[Searches, Verdict], Verdict],
        storage: Storage | None = None,
        keep: Callable[[StoredStates], None] | None = None,
        post: Postconditions | None = None,
    ) -> Verdict:
        """Return the verdict of a `search`, with the postconditions. They stay open unless it decides `post`."""
        clock = Stopwatch()
        self._host.clock = clock if self._effects.reads_clock else None
        verdict = self._start_verdict(options, liveness)
        try:
            with allow_deep_calls(self._request.path):
                if self.module.unchecked:
                    with strict_guard(options.budget):
                        check_long_assumptions(self.module, self._flagged, options.budget)
                    self._effects.read_registers()
                if self._system is None:
                    verdict = self._assumptions_verdict(verdict)
                else:
                    hunt = self._hunt_command(options)
                    is_tlc = self._request.replaces_tlc
                    searches = Searches(
                        self._system, self.module, self._flagged, hunt, storage, keep, replace_tlc=is_tlc
                    )
                    with self._host.restoring_registers():
                        self._draw_initial_states(self._system, options)
                        verdict = search(searches, verdict)
        except NoValue:
            raise Unavailable("the evaluator has failed where the reference has a value") from None
        verdict = mark_if_violated(
            replace(verdict, properties=(*verdict.properties, *(post or self._postconditions).results))
        )
        verdict = as_random_sample(verdict, self._host.seed) if self._host.has_drawn else verdict
        verdict = as_timed_sample(verdict) if self._host.clock else verdict
        return replace(verdict, seconds=clock.seconds)

    def _draw_initial_states(self, system: System, options: Options) -> None:
        """Let the reference list the initial states for the evaluator in C, if they need random values or writes."""
        if self._effects.unrepeatable and not system.ordered:
            with strict_guard(options.budget), self._host.deciding_by_reference():
                system.set_initial_states(self.module.reference.draw_initial_states())

    def _start_verdict(self, options: Options, liveness: bool) -> Verdict:
        """Return the verdict with which a search begins. It lacks the postconditions."""
        results = [
            result for result in self.undecided_results(options, liveness=liveness) if result.kind != POSTCONDITION_KIND
        ]
        notes = [gap_note(f"`{name}` of the module is left out") for name in sorted({*self._request.without})]
        verdict = Verdict(
            self.name, self._request.instance, _ENGINE, Assurance.INCONCLUSIVE, (*results,), self._model.sizes()
        )
        return replace(verdict, notes=(*notes, *compiler_notes()), agenda=self._agenda_for(options, liveness=liveness))

    def undecided_verdict(self, options: Options, reason: str, *, liveness: bool = True) -> Verdict:
        """Return the verdict of a search that has decided nothing."""
        results = self.undecided_results(options, liveness=liveness)
        return replace(self._start_verdict(options, liveness), properties=(*results,), reason=reason)

    def _hunt_command(self, options: Options) -> str:
        return shlex.join(["quorate", "hunt", *self._request.command_arguments, *options.arguments])

    def _assumptions_verdict(self, verdict: Verdict) -> Verdict:
        """Return the verdict about a configuration without a behaviour. A false assumption was refused earlier."""
        spans = [each.span for each in self._model.assumptions if each.span]
        unchecked = self.module.unchecked
        result = PropertyResult("ASSUME", "assumption", Status.HOLDS, span_place(spans[0]) if spans else None)
        if unchecked:
            reason = f"the assumption at {unchecked[0].place} cannot be evaluated"
            return replace(verdict, properties=(replace(result, status=Status.UNKNOWN, message=reason),), reason=reason)
        whole = Assurance.EXHAUSTIVE
        return replace(verdict, properties=(result,) * bool(spans), assurance=whole, error_free=whole)


def _is_placeholder(model: Model) -> bool:
    """Whether `Init` begins with `FALSE`, as in an editor's model of one expression, and no step has an `Assert`."""
    behaviour = model.behaviour()
    first = behaviour.inits[0].unfold().expr
    while first.op is Op.AND:
        first = first.args[0]
    return first.op is Op.LITERAL and first.data is False and not behaviour.next.asserts
