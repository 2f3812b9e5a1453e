"""The rounds of `runtime/liveness.c`: walks that sample the states of the fair runs, and the search for such a run."""

import ctypes
from collections.abc import Iterator
from ctypes import byref, c_uint32, c_uint64, pointer
from pathlib import Path

from quorate.hunt.novelty import NoveltyWalker
from quorate.hunt.strategies import Strategy
from quorate.hunt.structures import CHuntedProperty, CLasso, CTarget
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.native import fair_runs
from quorate.native.fair_goals import FairGoals
from quorate.native.library import MAX_TRUNCATED_RUNS, Stop
from quorate.native.models import state_of
from quorate.native.walks.walker import WalkSearch, WalkTask
from quorate.search.liveness.queries import FoundRun, TruncatedRun


class FairWalker(NoveltyWalker):
    """A walker for a problem whose goals are `FairGoals`. These are formulas to evaluate, and not findings."""

    RUNTIME = Path(__file__).parent / "runtime" / "liveness.c"
    ALLOWED = fair_runs.ALLOWED
    FAIRNESS = True

    def stop_on(self, subject: int) -> Stop:
        return Stop.IGNORED


class FairRound(WalkSearch):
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
        self._lassos = (CLasso * most)()
        self._truncated = (CLasso * MAX_TRUNCATED_RUNS)() if with_leads else None
        self._undefined, self._program = c_uint32(), walker.program
        targets = (
            CTarget(
                _first_goal_index(each.premise),
                _first_goal_index(each.goal),
                c.premise is None,
                c.form == "eventually always",
            )
            for c, each in self._choices
        )
        actions, assumed = goals.interpreter.spec.actions, goals.assumed[property_.name]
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
            undefined=pointer(self._undefined),
            target_count=len(self._choices),
            first_assumed=_first_goal_index(assumed) if assumed else 0,
            assumed_count=assumed.bit_count(),
        )
        arguments = byref(walker.to_c_strategy(strategy)), byref(hunted), self._lassos, most, self._truncated
        super().__init__(walker, task, walker.searches.fair_lassos, *arguments)

    @property
    def is_undefined(self) -> bool:
        """Whether the round has passed a state in which a formula of the graph has no value."""
        return bool(self._undefined.value)

    def runs(self) -> list[tuple[ir.LeadsTo, FoundRun]]:
        """The runs that the search has found, each with the clause that it violates. Call it once, after `run`."""
        found = ((each, self._choices[each.target]) for each in self._lassos if each.states)
        return [
            (c, FoundRun(tuple(self._take_states(each)), each.loop_from, choice.names)) for each, (c, choice) in found
        ]

    def truncated_runs(self) -> list[TruncatedRun]:
        """The truncated runs that the search has found. Call it once, after `run`."""
        found = ((each, self._choices[each.target]) for each in self._truncated or () if each.states)
        return [
            TruncatedRun(clause, choice.names, each.passes, self._take_states(each)) for each, (clause, choice) in found
        ]

    def _take_states(self, lasso: CLasso) -> Iterator[State]:
        """The states of a lasso, whose memory is freed at once."""
        program = self._program
        size = 8 * program.layout.state_words
        packed = ctypes.string_at(lasso.states, lasso.length * size)
        self.walker.searches.forget_lasso(byref(lasso))
        return (state_of(program, packed[at : at + size]) for at in range(0, len(packed), size))


def _first_goal_index(goals: int) -> int:
    """The number of the first of some goals, which are given as bits."""
    return (goals & -goals).bit_length() - 1
