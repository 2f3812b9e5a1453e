"""The rounds of `runtime/liveness.c`: walks that sample the states of the fair runs, and the search for such a run."""

import ctypes
from collections.abc import Iterator
from ctypes import byref, c_uint32, c_uint64, pointer
from functools import partial
from pathlib import Path
from random import Random
from typing import NamedTuple

from quorate.hunt.novelty import NoveltyWalker, NoveltyWalks
from quorate.hunt.rounds import GROWTH_ROUNDS, Hunt
from quorate.hunt.strategies import ModelFacts, Strategy, draw_strategy, usual_strategy
from quorate.hunt.structures import CHuntedProperty, CLasso, CTarget
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.native import fair_runs
from quorate.native.fair_goals import FairGoals
from quorate.native.library import MAX_TRUNCATED_RUNS, Stop
from quorate.native.models import state_of
from quorate.native.walks.walker import WalkResult, WalkSearch, WalkTask
from quorate.search.liveness.queries import FoundRun, TruncatedRun

ROUNDS_PER_TURN = 4
"""The rounds of a turn. They can run at the same time."""

SHORT_ROUNDS = 5
"""The first rounds for a property have a half, a quarter, and so on of the steps, because most bugs are shallow."""

IDLE_ROUNDS = 8
"""After so many rounds in a row have run out of new states, a property has nothing more to offer."""

SHORTENING_WORK = 4_000_000
"""The states that a round computes at most to make its first run shorter."""

BARRED = 4096
"""`BARRED_STEP` of subgraph.h."""

UNDEFINED = "not checked in all states: a step or a formula is undefined in one. `quorate check` shows the run to it"


def plan_round(plan: Hunt, number: int, facts: ModelFacts, rng: Random) -> tuple[int, Strategy]:
    """Return the steps and the strategy of a round, after `number` earlier ones for the same property."""
    steps = plan.steps * (GROWTH_ROUNDS + number) // GROWTH_ROUNDS >> max(1, SHORT_ROUNDS - number)
    choose_views = plan.portfolio[number % len(plan.portfolio)]
    return steps, draw_strategy(choose_views, facts, rng) if choose_views else usual_strategy(facts, rng)


class PackedRun(NamedTuple):
    """A `Lasso` of liveness.c, with its packed states."""

    states: list[bytes]
    loop_from: int
    target: int
    passes: int


class LassoSearch(WalkSearch):
    """One round, in a model whose states have so many `words`. After `run`, it has up to `most` `lassos`.

    Its `leads` are the runs that a bound has truncated.
    """

    def __init__(
        self,
        walker: NoveltyWalks,
        task: WalkTask,
        strategy: Strategy,
        hunted: CHuntedProperty,
        words: int,
        most: int,
        *,
        with_leads: bool = False,
    ) -> None:
        self._c_lassos = (CLasso * most)()
        self._c_leads = (CLasso * MAX_TRUNCATED_RUNS)() if with_leads else None
        self._undefined, self._state_bytes = c_uint32(), 8 * words
        hunted.undefined = pointer(self._undefined)
        arguments = byref(walker.to_c_strategy(strategy)), byref(hunted), self._c_lassos, most, self._c_leads
        super().__init__(walker, task, walker.searches.fair_lassos, *arguments)

    @property
    def is_undefined(self) -> bool:
        """Whether the round has passed a state in which a formula of the graph has no value."""
        return bool(self._undefined.value)

    def run(self) -> WalkResult:
        result = super().run()
        self.lassos = [self._take_run(each) for each in self._c_lassos if each.states]
        self.leads = [self._take_run(each) for each in self._c_leads or () if each.states]
        return result

    def _take_run(self, lasso: CLasso) -> PackedRun:
        """Copy a lasso, and free its memory."""
        size = self._state_bytes
        packed = ctypes.string_at(lasso.states, lasso.length * size)
        self.walker.searches.forget_lasso(byref(lasso))
        states = [packed[at : at + size] for at in range(0, len(packed), size)]
        return PackedRun(states, lasso.loop_from, lasso.target, lasso.passes)


class FairWalker(NoveltyWalker):
    """A walker for a problem whose goals are `FairGoals`. These are formulas to evaluate, and not findings."""

    RUNTIME = Path(__file__).parent / "runtime" / "liveness.c"
    ALLOWED = fair_runs.ALLOWED
    FAIRNESS = True

    def stop_on(self, subject: int) -> Stop:
        return Stop.IGNORED


class FairRound(LassoSearch):
    """One round for one property, which must have a choice of its names. It finds up to `most` runs."""

    def __init__(
        self,
        walker: FairWalker,
        goals: FairGoals,
        property_: ir.Liveness,
        task: WalkTask,
        strategy: Strategy,
        most: int,
        *,
        with_leads: bool,
    ) -> None:
        self._choices = [(clause, each) for clause in property_.clauses for each in goals.choices[id(clause)]]
        self._program = walker.program
        actions, assumed = goals.interpreter.spec.actions, goals.assumed[property_.name]
        targets = (
            CTarget(
                _first_goal_index(each.premise),
                _first_goal_index(each.goal),
                c.premise is None,
                c.form == "eventually always",
                _first_goal_index(assumed) if assumed else 0,
                assumed.bit_count(),
            )
            for c, each in self._choices
        )
        words = walker.program.layout.state_words
        observed = fair_runs.observed_bits(goals.interpreter, walker.program).ljust(8 * words, b"\0")
        hunted = CHuntedProperty(
            targets=(CTarget * len(self._choices))(*targets),
            observed=(c_uint64 * words).from_buffer_copy(observed),
            fair=bytes(action.fairness is not None for action in actions),
            strong=bytes(fair_runs.strong_actions(goals.interpreter)),
            excluded=bytes(action.qualified in property_.excluded for action in actions),
            loses=bytes(action.kind == "lose" for action in actions),
            faults=bytes(action.kind in ("crash", "stop", "partition") for action in actions),
            target_count=len(self._choices),
            shortening_work=SHORTENING_WORK,
        )
        super().__init__(walker, task, strategy, hunted, words, most, with_leads=with_leads)

    def runs(self) -> list[tuple[ir.LeadsTo, FoundRun]]:
        """The runs that the search has found, each with the clause that it violates."""
        found = ((each, self._choices[each.target]) for each in self.lassos)
        return [
            (c, FoundRun(tuple(self._states_of(each)), each.loop_from, choice.names)) for each, (c, choice) in found
        ]

    def truncated_runs(self) -> list[TruncatedRun]:
        found = ((each, self._choices[each.target]) for each in self.leads)
        return [TruncatedRun(c, choice.names, each.passes, self._states_of(each)) for each, (c, choice) in found]

    def _states_of(self, run: PackedRun) -> Iterator[State]:
        return map(partial(state_of, self._program), run.states)


def _first_goal_index(goals: int) -> int:
    """The number of the first of some goals, which are given as bits."""
    return (goals & -goals).bit_length() - 1
