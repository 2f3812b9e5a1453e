"""Selects the sets of a ranking for a sample.

A set that no remaining move enlarges may come next, and the moves that shrink it no longer remain. Such a set stays
possible, so no choice has to be taken back. Sets with more conditions are tried only if no simpler one is left.

The labels of a program counter come first. Steps pass them in their order in any state, so they need no lemma, while
data that follows the labels does. Other sets then only cut the loops of the program.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.infer.rankings.candidates import Candidate
from quorate.infer.rankings.sample import Change, Element, Members, Moves, Sample, change_of
from quorate.language import ir

_MAX_COMBINED = 16  # sets with several conditions, before the needless ones are dropped
_MAX_PHASES = 12

Table = Mapping[Candidate, Members]


class _Option(NamedTuple):
    """A set that may come next: the `base` under the `guards`."""

    base: Candidate
    guards: tuple[Candidate, ...]
    shrinks: Moves

    @property
    def cost(self) -> int:
        return self.base.cost + sum(guard.cost for guard in self.guards)

    def to_candidate(self) -> Candidate:
        found = self.base
        for guard in self.guards:
            found = found.restrict(guard)
        return found


def find_faults(sample: Sample, covered: Moves, changes: Sequence[Change]) -> Moves:
    """The `covered` moves at which sets with these changes are not a ranking. To reach the goal always helps."""
    smaller = sample.arriving
    for grows, shrinks in changes:
        if wrong := grows & covered & sample.assumed & ~smaller:
            return wrong
        smaller |= shrinks
    return sample.find_defects(covered, smaller)


def search_ranking(
    sample: Sample, covered: Moves, table: Table, is_usable: Callable[[Candidate], bool], tick: Callable[[], None]
) -> list[Candidate] | None:
    """Sets from the table that rank the `covered` moves; None if the search finds none. `tick` may raise."""
    changes = {candidate: change_of(members) for candidate, members in table.items()}
    ranking: list[Candidate] = []
    smaller, combined = sample.arriving, 0
    while defects := sample.find_defects(covered, smaller):
        tick()
        remaining, ranked = covered & ~smaller, covered & sample.assumed & ~smaller
        plain = [_Option(each, (), x.shrinks & remaining) for each, x in changes.items() if not x.grows & ranked]
        tiers: list[Iterable[_Option]] = [
            [each for each in plain if each.base.is_label],
            plain,
            _guarded_options(table, remaining, ranked, tick),
            _phase_options(table, remaining, ranked, defects, tick),
        ]
        for tier in tiers if combined < _MAX_COMBINED else tiers[:2]:
            options = sorted((each for each in tier if each.shrinks), key=lambda each: _rank(each, defects))
            if chosen := next(filter(is_usable, map(_Option.to_candidate, options)), None):
                break
        else:
            return None
        if chosen not in changes:
            combined += 1
            table = {**table, chosen: sample.measure(chosen.binders, chosen.condition)}  # it may guard later sets
            changes[chosen] = change_of(table[chosen])
        ranking.append(chosen)
        smaller |= changes[chosen].shrinks
    for each in sorted(ranking, key=lambda each: (not each.is_label, each.cost))[::-1]:
        tick()
        fewer = [other for other in ranking if other is not each]
        if not find_faults(sample, covered, [changes[other] for other in fewer]):
            ranking = fewer
    return ranking


def _rank(option: _Option, defects: Moves) -> tuple[float, float]:
    """The best set removes the most defects for its cost, or else the most moves."""
    return -(option.shrinks & defects).bit_count() / option.cost, -option.shrinks.bit_count() / option.cost


def _distinct_on(table: Table, moves: Moves) -> dict[Candidate, Members]:
    """The table for only these moves. Of the sets that are then the same, it has the first."""
    found: dict[object, tuple[Candidate, Members]] = {}
    for candidate, members in table.items():
        own = {x: (before & moves, after & moves) for x, (before, after) in members.items() if (before | after) & moves}
        if own:
            names = candidate.binders[:-1] if candidate.is_number else candidate.binders
            found.setdefault((*(binder.uid for binder in names), frozenset(own.items())), (candidate, own))
    return dict(found.values())


def _guarded_options(table: Table, remaining: Moves, ranked: Moves, tick: Callable[[], None]) -> Iterator[_Option]:
    """The sets that no `ranked` move enlarges under one more condition."""
    guards: defaultdict[tuple[int, ...], list[tuple[Candidate, Members]]] = defaultdict(list)
    table = _distinct_on(table, remaining)
    for candidate, members in table.items():
        if not candidate.is_number:
            guards[_uids(candidate.binders)].append((candidate, members))
    for base, members in table.items():
        tick()
        own = _uids(base.binders)
        for names, group in guards.items() if change_of(members).shrinks else ():
            if set(names).issubset(own):
                places = [own.index(name) for name in names]
                rows = [(tuple(element[i] for i in places), *bits) for element, bits in members.items()]
                for guard, allowed in group:
                    if shrinks := _shrinks_without_growth(rows, allowed, ranked):
                        yield _Option(base, (guard,), shrinks)


def _shrinks_without_growth(rows: Sequence[tuple[Element, Moves, Moves]], guard: Members, ranked: Moves) -> Moves:
    """The moves that shrink the part of a set that the guard allows; none if a `ranked` move enlarges it."""
    shrinks = 0
    for key, before, after in rows:
        if (allowed := guard.get(key)) is not None:
            before, after = before & allowed[0], after & allowed[1]
            if (after ^ before) & after & ranked:
                return 0
            shrinks |= (before ^ after) & before
    return shrinks


def _phase_options(
    table: Table, remaining: Moves, ranked: Moves, defects: Moves, tick: Callable[[], None]
) -> Iterator[_Option]:
    """The guarded sets that do not grow in one phase: a condition that no `ranked` move changes."""
    conditions = ((each, x[()]) for each, x in _distinct_on(table, remaining).items() if not each.binders)
    phases = [
        (each, before)
        for each, (before, after) in conditions
        if not (before ^ after) & ranked and before != remaining and before & defects
    ]
    for phase, moves in phases[:_MAX_PHASES]:
        for option in _guarded_options(table, moves, ranked, tick):
            yield option._replace(guards=(*option.guards, phase))


def _uids(binders: Sequence[ir.Binder]) -> tuple[int, ...]:
    return tuple(binder.uid for binder in binders)
