"""Finds runs that stop and violate a liveness property, during the search for safety. They need no graph.

A state is *stuck* if it enables no fair step. `ENABLED` ignores the constraints, so a state whose steps they cut is not
stuck. Each claim adds goals to the search: stuck states in which the claim would be false if nothing changed any more.
A goal sees only the last state of a run, so its finding is a candidate, on which the reference evaluator decides. A
search keeps one finding for each goal, so this can miss a violation, and never clears a property.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial

from quorate.native.library import Search
from quorate.support.budget import Stopped
from quorate.tla.direct.evaluator.interface import Row, Runtime
from quorate.tla.direct.model.graph import PRIMES, Code, Graph, Node
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.model.temporal import stuttering_value
from quorate.tla.direct.results.replay import Replay
from quorate.tla.direct.search.liveness import Lasso
from quorate.tla.direct.search.orbits import Orbits
from quorate.tla.direct.search.safety import Breaks, Goal
from quorate.tla.errors import Refusal
from quorate.verdict import PropertyResult

FIRST_LOOK_STATES = 1 << 14
"""A search with fewer states goes on, because it may soon decide all properties."""
_GROWTH = 1.05  # of the stored states between two looks at the findings


class StuckStates:
    """The goals for some claims in one search, which are its findings from `first` on.

    A violation of a claim that is `ending` ends the search. If that `seeks_deadlocks`, they come first.
    """

    def __init__(
        self, system: System, claims: Sequence[Claim], first: int, ending: Sequence[Claim], *, seeks_deadlocks: bool
    ) -> None:
        tests = [(claim, test) for claim in claims for test in _tests_of_claim(system, claim)]
        self.goals = [Goal(ClaimLevel.IN_STATES, test) for _, test in tests]
        self._untried = dict(enumerate((claim for claim, _ in tests), first))
        self._ending, self._seeks_deadlocks = ending, seeks_deadlocks
        self._runs: dict[Claim, Lasso] = {}

    def watch(self, runtime: Runtime, orbits: Orbits | None, replay: Replay, search: Search) -> None:
        """Get the search, before it starts."""
        self._runtime, self._orbits, self._replay, self._search = runtime, orbits, replay, search

    def add_breaks(self, others: Breaks, states: float = 0) -> Breaks:
        """Return breaks for the `others`, and for a look at the findings when more `states` are stored."""
        if not self._untried or not self._ending or (others.on_break is None and others.states <= states):
            return others

        def on_break(stored: int, initial: int) -> Breaks:
            self._runtime.codec.clear_cache()  # the search has freed values
            self._try_findings(self._search.run_to, self._search.counts().depth - self._seeks_deadlocks)
            self._runtime.codec.clear_cache()
            if not self._runs.keys().isdisjoint(self._ending):
                return Breaks(0)
            later = others.on_break(stored, initial) if others.on_break and stored > others.states else others
            return self.add_breaks(later, _GROWTH * stored)

        return Breaks(min(others.states, max(FIRST_LOOK_STATES, int(states))), others.depth, on_break)

    def confirm_violations(self) -> list[PropertyResult]:
        """Return the replayed violations, after the search."""
        with suppress(Stopped, MemoryError):
            self._try_findings(partial(self._runtime.run_to, self._search), self._search.counts().depth)
        return [self._replay.confirm_liveness_violation(claim, run) for claim, run in self._runs.items()]

    def _try_findings(self, run_to: Callable[[int, int], list[bytes]], max_depth: int) -> None:
        if self._orbits and self._orbits.is_broken():  # the search will be repeated
            return
        for number, claim in [*self._untried.items()]:
            depth, is_cut = self._search.finding(number) or (max_depth + 1, False)
            if depth > max_depth:
                continue
            del self._untried[number]
            if is_cut or claim in self._runs:  # a goal about states is found in a step only if a constraint cuts that
                continue
            run = [*map(self._runtime.unpack, run_to(number, depth + 1))]
            if self._orbits:
                run = self._orbits.connect_run(run, False, self._replay.is_within_constraints)
            if run and self._stops_in_violation(claim, run):
                self._runs[claim] = Lasso(run, len(run) - 1)

    def _stops_in_violation(self, claim: Claim, run: Sequence[Row]) -> bool:
        with suppress(Refusal):  # only the whole check reports it
            is_within = all(map(self._replay.is_within_constraints, run, [None, *run[:-1]], strict=True))
            return is_within and self._replay.may_stop_in_violation(claim, run)
        return False


def _tests_of_claim(system: System, claim: Claim) -> list[Node]:
    """Return two tests, unless they are equal: the premise of `P ~> Q` is still true, or it may have been earlier."""
    g = system.graph
    is_stuck = [_evaluate_stuttering(g, each, has_premises=True) for each in system.assumed]
    fails = (g.negation(_evaluate_stuttering(g, claim.formula, has_premises=each)) for each in (True, False))
    return [*dict.fromkeys(g.conjunction([*system.roots().constraints, each, *is_stuck]) for each in fails)]


def _evaluate_stuttering(g: Graph, n: Node, *, has_premises: bool) -> Node:
    """Return the value of a temporal formula in a behaviour that never leaves its first state."""
    if not n.is_temporal:
        value = stuttering_value(n)
        return n if value is None and not n.reads & PRIMES else g.literal(bool(value))
    if n.code is Code.FAIR:
        return g.negation(n.parts[0])
    parts = [_evaluate_stuttering(g, each, has_premises=has_premises) for each in n.parts]
    match n.code:
        case Code.ALWAYS | Code.EVENTUALLY:
            return parts[0]
        case Code.CASE if not has_premises and n.parts[2:] == (g.true,):
            return parts[1]
        case Code.NOT | Code.AND | Code.OR | Code.CASE | Code.IFF | Code.FORALL | Code.EXISTS:
            return g.node(n.code, *parts, detail=n.detail)
    return g.false  # the search for fair runs refuses it
