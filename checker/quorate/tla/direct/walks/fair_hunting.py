"""The hunt for fair runs that violate the liveness of a module, with the rounds of `hunt/runtime/liveness.c`.

The cases of the violations are those of the exhaustive search. Cases with the same fairness, automaton and allowed
steps are one model for the walks, and the models take turns. The reference evaluator replays each run that is found.
"""

from collections.abc import Iterator, Sequence
from ctypes import c_uint64
from dataclasses import dataclass, field, replace
from operator import add
from random import Random

from quorate.hunt import fair_walker
from quorate.hunt.fair_walker import BARRED, IDLE_ROUNDS, ROUNDS_PER_TURN, FairWalker, LassoSearch, plan_round
from quorate.hunt.rounds import Hunt, Round
from quorate.hunt.strategies import Strategy
from quorate.hunt.structures import CHuntedProperty, CTarget
from quorate.native.library import SearchEnd, Stop
from quorate.native.walks.walker import WalkResult, WalkSearch, WalkTask
from quorate.search.answer import ERROR, Answer, End
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.budget import STOPS, Budget, stop_for
from quorate.tla.direct.evaluator.interface import NoValue, Row, Runtime
from quorate.tla.direct.model.cases import Case, Cases, with_fairness
from quorate.tla.direct.model.graph import Node
from quorate.tla.direct.model.system import Claim, ClaimLevel, Roots, System
from quorate.tla.direct.model.temporal import Fairness
from quorate.tla.direct.results.replay import Replay, undecided_result
from quorate.tla.direct.results.traces import TraceBuilder
from quorate.tla.direct.search.liveness import Lasso, remove_stuttering
from quorate.tla.direct.search.safety import FIRST_GOAL, Goal
from quorate.tla.direct.walks.hunting import ModuleHunter, ModuleWalks, build_hunt_library
from quorate.tla.errors import TooLarge, Unsupported
from quorate.tla.reference import Evaluator
from quorate.verdict import PropertyResult

NOT_VIOLATED = "not violated so far"
"""The message of a property that has had its rounds, and for which nothing is suspect."""
_SLOWDOWN = 10  # of a step of the evaluator, against one of a compiled spec

type _Target = tuple[Claim, Case]


class _FairWalks(ModuleWalks):
    """Walks for the `targets`, whose cases differ only in their tests of states. These are no findings."""

    def __init__(
        self, system: System, runtime: Runtime, starts: Sequence[Row], targets: Sequence[_Target], budget: Budget
    ) -> None:
        self.targets, self._case, g = targets, targets[0][1], system.graph
        goals = dict[Goal, int]()

        def finding(test: Node, level: ClaimLevel = ClaimLevel.IN_STATES) -> int:
            return goals.setdefault(Goal(level, test), FIRST_GOAL + len(goals))

        self._c_targets = [
            CTarget(
                premise=finding(g.conjunction(case.begin)),
                goal=finding(case.avoid or case.missed or g.false),
                initial=case.is_initial,
                again=case.missed is not None,
                first_assumed=finding(g.conjunction(case.lasting)),
                assumed_count=1,
            )
            for _, case in targets
        ]
        allowed = self._case.allowed
        self._barred = finding(g.negation(g.conjunction(allowed)), ClaimLevel.IN_STEPS) if allowed else 0
        starts = [(*row, 0) for row in starts] if self._case.others else starts  # the state of the automaton
        library = build_hunt_library(budget, FairWalker.RUNTIME)
        super().__init__(system, runtime, library, starts, [*goals], Stop.IGNORED)

    def extend_model(self, roots: Roots) -> tuple[Roots, Sequence[Node]]:
        return with_fairness(self._system, roots, self._case.fairness, self._case.others)[:2]

    def stop_on(self, subject: int) -> Stop:
        return Stop.NEVER if subject == ERROR else Stop.IGNORED

    def lasso_search(self, task: WalkTask, strategy: Strategy) -> LassoSearch:
        """Return a round. Its model lists the fair steps of all actions as those of the first; see walks.h."""
        words = len(self.pack_state(task.starts[0])) // 8
        hunted = CHuntedProperty(
            targets=(CTarget * len(self.targets))(*self._c_targets),
            observed=(c_uint64 * words).from_buffer_copy(b"\xff" * 8 * words),
            fair=b"\1".ljust(self.actions, b"\0"),
            strong=b"\0\1",
            excluded=b"\0" * BARRED + b"\1" * BARRED,
            loses=bytes(self.actions),
            faults=bytes(self.actions),
            target_count=len(self.targets),
            shortening_work=fair_walker.SHORTENING_WORK // _SLOWDOWN,
            barred=self._barred,
        )
        return LassoSearch(self, task, strategy, hunted, words, 1)


@dataclass(eq=False)
class _Model:
    """Targets that share their walks. `idle` counts the last rounds that have run out of new states."""

    targets: list[_Target] = field(default_factory=list)
    rounds: int = 0
    idle: int = 0


class FairHunter(ModuleHunter):
    """The caller gives it turns, and then reads its `results`. The `runtime` has `Kernel.WALKS`, and is its own."""

    walker: _FairWalks

    def __init__(
        self,
        system: System,
        reference: Evaluator,
        runtime: Runtime,
        starts: Sequence[Row],
        plan: Hunt,
        options: Options,
        progress: OnProgress,
    ) -> None:
        self._system = system = system.without_level()
        super().__init__(system, plan, options, progress)
        self._reference, self._runtime, self._most_rounds = reference, runtime, plan.rounds
        self._initial = [row[: len(system.variables)] for row in starts]
        self.violations: dict[Claim, PropertyResult] = {}
        self._doubts: dict[Claim, str] = {}
        self._max_depth = system.find_max_depth(runtime.evaluate_constant)
        self._models = self._find_models()
        self._loaded: list[_Target] = []
        self._lassos: list[tuple[Claim, list[bytes], int]] = []

    def _find_models(self) -> list[_Model]:
        system, models = self._system, dict[object, _Model]()
        for claim in system.liveness_claims:
            try:
                cases = Cases(system, self._runtime.evaluate_constant).find_violating(claim)
            except (Unsupported, TooLarge) as refusal:
                self._doubts[claim], cases = f"not checked: {refusal.message}", []
            except NoValue:
                self._doubts[claim], cases = fair_walker.UNDEFINED, []
            for case in map(self._with_one_goal, cases):
                models.setdefault((case.fairness, case.others, case.allowed), _Model()).targets.append((claim, case))
        return [*models.values()]

    def _with_one_goal(self, case: Case) -> Case:
        """Return a case with only one of `avoid` and `missed`, as a target of the walks has."""
        if not (case.avoid and case.missed):
            return case
        return replace(case, fairness=(*case.fairness, Fairness(case.missed, self._system.graph.false)), missed=None)

    def _open_targets(self, model: _Model) -> list[_Target]:
        return [(claim, case) for claim, case in model.targets if claim not in self.violations]

    def _open_models(self) -> list[_Model]:
        return [each for each in self._models if self._open_targets(each) and each.rounds != self._most_rounds]

    @property
    def is_over(self) -> bool:
        """Whether no further turn has a round. The plan gives the rounds of each model."""
        return not self._open_models() or self.offers >= self.plan.offers

    @property
    def has_violated_all(self) -> bool:
        return len(self.violations) == len(self._system.liveness_claims)

    @property
    def is_idle(self) -> bool:
        """Whether the rounds have long found no new states."""
        return all(each.idle >= IDLE_ROUNDS for each in self._open_models())

    def take_turn(self) -> None:
        """Run some rounds, up to the first violation. Raises one of `STOPS`, but keeps what it has found."""
        self._model = model = min(self._open_models(), key=lambda each: each.rounds)
        if (targets := self._open_targets(model)) != self._loaded:
            self._loaded = []
            self._runtime.reset()
            try:
                self.use(_FairWalks(self._system, self._runtime, self._initial, targets, self.options.budget))
            except TooLarge as refusal:
                self._doubts |= {claim: f"not checked: {refusal.message}" for claim, _ in targets}
                self._models.remove(model)
                return
            self._loaded = targets
        left = ROUNDS_PER_TURN if self._most_rounds is None else self._most_rounds - model.rounds
        self.plan = replace(self.plan, rounds=self.number + min(ROUNDS_PER_TURN, left))
        self._earlier_rounds = self.number - model.rounds
        end = self.run()
        self.pending.clear()
        self._runtime.set_stopped(False)
        self._confirm_lassos()
        if end not in (End.FOUND, End.STATES):
            raise stop_for("interrupted" if end is End.INTERRUPTED else "time" if end is End.TIME else "memory")

    def make_round(self, number: int) -> tuple[WalkSearch, Strategy]:
        rng = Random(f"liveness {self.plan.seed} {number}")
        steps, strategy = plan_round(self.plan, number - self._earlier_rounds, self.walker.facts, rng)
        task = WalkTask(self.starts or self.sample_starts(rng), rng.getrandbits(64), steps, self.memory)
        return self.walker.lasso_search(task, strategy), strategy

    def record_round(self, done: Round) -> WalkResult:
        result, model, search = super().record_round(done), self._model, done.walking
        assert isinstance(search, LassoSearch)
        model.rounds += 1
        model.idle = model.idle + 1 if result.ending is SearchEnd.COMPLETE else 0
        self._lassos += ((self._loaded[each.target][0], each.states, each.loop_from) for each in search.lassos)
        if search.is_undefined or ERROR in result.found:
            self._doubts |= {claim: fair_walker.UNDEFINED for claim, _ in self._loaded}
        return result

    def has_enough(self) -> bool:
        """A run ends the turn, because its states are lost when the heap is emptied."""
        return bool(self._lassos)

    def end_after_round(self, result: WalkResult) -> End | None:
        end = super().end_after_round(result)
        return None if end is End.COMPLETE else end

    def _take_lassos(self) -> Iterator[tuple[Claim, Lasso]]:
        """Yield the runs of the turn, except those that a limit on `TLCGet("level")` excludes."""
        found, self._lassos = self._lassos, []
        for claim, packed, loop_from in found:
            rows = [self._runtime.unpack(state)[: len(self._system.variables)] for state in packed]
            lasso = remove_stuttering(rows, loop_from)
            if self._max_depth is None or len(lasso.states) - 1 <= self._max_depth:
                yield claim, lasso

    def _confirm_lassos(self) -> None:
        system, runtime = self._system, self._runtime
        if lassos := dict(self._take_lassos()):
            self._loaded = []
            runtime.load_model(system.root_node(system.roots()), system.variables, FIRST_GOAL)
            replay = Replay(system, self._reference, TraceBuilder(system, runtime))
            for claim, lasso in lassos.items():
                try:
                    self.violations[claim] = replay.confirm_liveness_violation(claim, lasso)
                except (Unsupported, TooLarge) as refusal:
                    self._doubts[claim] = f"a run may violate it, but cannot be replayed: {refusal.message}"
                    for model in self._models:
                        model.targets = [target for target in model.targets if target[0] != claim]

    def results(self) -> list[PropertyResult]:
        """Return a result for each claim. One without a violation is unknown."""
        waiting = {claim for model in self._models if not model.rounds for claim, _ in model.targets}
        messages = dict.fromkeys(waiting, "not checked: the hunt ended before") | self._doubts
        return [
            self.violations.get(claim) or replace(undecided_result(claim), message=messages.get(claim, NOT_VIOLATED))
            for claim in self._system.liveness_claims
        ]


def hunt_in_turns(safety: ModuleHunter, fair: FairHunter) -> Answer:
    """Run both hunts in a fixed order, so that a seed repeats them. Return the answer for safety, with all counts."""
    options, walker = safety.options, safety.walker

    def has_enough() -> bool:
        found = fair.violations.values()
        if any(each.is_error or (options.stop_at_first and each.name not in options.known) for each in found):
            return True
        asked = {each for each in walker.subjects if each != ERROR and walker.stop_on(each) is not Stop.IGNORED}
        return options.ends_early and fair.has_violated_all and asked <= safety.found.keys()

    def after_round(number: int) -> bool:
        for _ in range((number % ROUNDS_PER_TURN == 1) + (number == 1)):  # the first turn has only short rounds
            if not (fair.is_over or has_enough()):
                fair.take_turn()
        return has_enough()

    safety.after_round = after_round
    end = safety.run()
    try:
        while end in (End.COMPLETE, End.STATES) and not (has_enough() or fair.is_over or fair.is_idle):
            fair.take_turn()
    except STOPS as stop:
        end = End.from_exception(stop)
    answer = safety.build_answer(End.FOUND if has_enough() and end is not End.INTERRUPTED else end)
    return replace(
        answer,
        states=max(answer.states, 0 if end is End.COMPLETE else fair.states),  # an automaton multiplies the states
        transitions=answer.transitions + fair.steps,
        depth=max(answer.depth, fair.depth),
        taken=tuple(map(add, answer.taken, fair.taken)),
    )
