"""When the members of the portfolio run, and for how long.

1. The plain search begins alone, with its brief stages. If the instance has many messages (`head_start`), the first
   member then has its `trial`, before the plain search is compiled. With several threads, the next member runs while
   the plain search is compiled. Its results count only when the members get turns.
2. The members share a `fraction` of the time that the plain search will take in all, by a low estimate from its
   progress. So they cost little if it wins, and get most of the time if it is far from its end, or if one
   of them is confirming a run. Without a head start, they get turns when it has had a `moment`. Unless one has begun
   already, their share must be a moment too.
3. After the trial, the members divide their time by their `weight`, which is greater for one that seems near its end.
4. The members use the memory that the plain search does not need yet. If it is short, the largest one must wait until
   the plain search has ended.
5. If the plain search runs out of memory, the members continue. A hunt does not end by itself, so if it is the last
   one, it stops when it has had half of all time.
6. All engines stop when every property is decided and errors are excluded, or at the first unexpected violation or
   run that may be one.
7. If warnings fail the build, no member begins before the instance `is_large`, however long that takes. An instance
   with liveness needs no such rule, because it passes only after the whole plain search.
"""

from __future__ import annotations

from dataclasses import replace
from math import exp, inf, log

from quorate.check.portfolio.members import HUNT, REDUCED, Member
from quorate.language import ir
from quorate.search.problem import Options
from quorate.search.progress import Progress
from quorate.search.reporting.forecast import states_ahead
from quorate.support.frozen import frozen
from quorate.verdict.check import ERROR_NAMES, Verdict

FEW_STATES = 100_000


@frozen
class Policy:
    members: tuple[Member, ...] = (REDUCED, HUNT)
    moment: float = 1.0
    """About the seconds that a member needs to begin. The plain search counts only its time on a processor."""
    fraction: float = 0.2
    most: float = 9.0
    """The members together never get more than this multiple of the time of the plain search."""
    bias: float = 8.0
    """The most factor by which the weight of a member differs from 1. So none is ever left without time."""
    trial: float = 3.0
    """The seconds in which no member runs but the first. A search begins with a large frontier, which says little."""
    preparation: float = 0.25
    """How much the seconds before a member's first report count for its trial. They grow with the spec."""
    small_frontier: int = 10_000
    """A frontier below this says little, since a few costly states can be all there are."""
    turn: float = 0.25
    """The most seconds of one turn."""
    grace: float = 5.0
    """The seconds in which the members can report their findings, after an interrupt or at the time limit."""
    least_memory: int = 100 << 20
    """The bytes that must be free for a member to begin."""

    def for_instance(self, decl: ir.InstanceDecl, options: Options) -> Policy:
        """The policy for an instance. If it expects a violation, only a complete search of all claims can end the
        plain one: a run to that violation says nothing about errors in other runs."""
        if not options.known and not decl.expected_violations:
            return self
        exhaustive = (each for each in self.members if each.is_exhaustive)
        return replace(self, members=tuple(replace(each, stages=(max(each.stages, key=len),)) for each in exhaustive))

    def for_liveness(self) -> Policy:
        """The policy if liveness is checked. Only a violation can then spare the plain search, so a hunt is first."""
        members = tuple(sorted(self.members, key=lambda each: each.is_exhaustive))
        has_hunt = not all(each.is_exhaustive for each in members)
        return replace(self, members=members, trial=self.trial if has_hunt else 0, small_frontier=0)

    def share(self, now: Progress) -> float:
        """The seconds that the members may have for each second of a plain search that has come this far.

        The estimate is that the search keeps its present growth until it is a quarter deeper, and then ends.
        These are at least two levels, since hardly any protocol has all its states within a few steps.
        The forecast from the last levels counts instead if it is higher, as for very few levels that grow very fast.
        """
        if now.is_brief:
            return self.fraction
        growth = max(1, now.states) / max(1, now.states - now.frontier)
        ahead = 0.0 if now.growth is None else states_ahead(now.growth.levels, now.depth, Options())
        factor = max(exp(min(log(growth) * max(now.depth / 4, 2), 10)), ahead / max(1, now.states))
        return min(self.most, self.fraction * factor)

    def weight(self, member: Member, seconds: float, now: Progress | None) -> float:
        """The weight of a member that has come this far in these seconds.

        One with a finding only has to report it. A search whose frontier is larger than the part that it has explored
        is still growing fast, and seldom ends soon. Walks have no frontier, so their weight stays 1.
        """
        if seconds < self.trial and member is self.members[0]:
            return inf
        if now is not None and (now.found or now.is_confirming):
            return self.bias
        if now is None or not now.frontier:
            return 1.0
        least = 1.0 if now.frontier < self.small_frontier else 1 / self.bias
        promise = ((now.states - now.frontier) / now.frontier) ** 2
        return min(self.bias, max(least, promise))


def is_large(decl: ir.InstanceDecl, verdict: Verdict) -> bool:
    """Whether the plain search does not end within `FEW_STATES`. After these, it is true wherever the search stops.

    An instance that requires the reduced search is never large: its engine is fixed, and threads change its count.
    """
    is_fixed = verdict.engine == "reduced" or any(isinstance(each, ir.ExpectStates) for each in decl.expected)
    return not is_fixed and (bool(verdict.cut) or verdict.census.states > FEW_STATES)


def needs_plain_search(decl: ir.InstanceDecl, options: Options) -> bool:
    """Whether the instance or an option asks for something that only the plain search gives.

    After an expected deadlock, only the plain search still evaluates `terminal`. A known error ends each search, so
    only the plain one shows whether a new violation comes before it. If errors may stay unchecked, time must not
    decide whether another engine meets one.
    """
    counts = any(
        isinstance(each, ir.ExpectStates) or (isinstance(each, ir.ExpectViolated) and each.steps is not None)
        for each in decl.expected
    )
    bounded = options.depth is not None or options.states is not None
    excused = "Deadlock" in decl.expected_violations or bool(options.known & {"Deadlock", *ERROR_NAMES.values()})
    excused |= decl.allow_unchecked_errors and bool(decl.expected_violations or options.known)
    return counts or bounded or excused or options.symmetry is False or options.hash_compact or decl.view is not None
