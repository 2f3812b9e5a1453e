"""Steps from states in which the goal of a liveness clause is not reached, and how they change a set.

A set of moves is an integer with one bit for each move, so a few operations test a candidate on the whole sample.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import islice
from operator import itemgetter
from random import Random
from typing import NamedTuple

from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.reads import bindings
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import free_uids
from quorate.prove.liveness.waiting import slow_step_premises
from quorate.search.liveness.fair_steps import Enabled, FairSteps, Group
from quorate.source import SpecError
from quorate.support.frozen import frozen

Moves = int
Element = tuple[Value, ...]
Members = Mapping[Element, tuple[Moves, Moves]]
"""For each element, the moves before which it is in a set, and those after which it is."""
type _Gather = Callable[[bytearray], Sequence[int]]

MAX_ELEMENTS = 200
_ENOUGH_MOVES = 8_000  # of one instance; the further values for the names of the clause are left out


class TooManyElements(Exception):
    """The names of a set have more than `MAX_ELEMENTS` choices in one state."""


UNMEASURABLE = (EvaluationError, SpecError, TooManyElements)


class Point(NamedTuple):
    """A state of an instance, with values for the names that the clause binds."""

    interpreter: Interpreter
    values: Element
    state: State


class Move(NamedTuple):
    """The way to another point. `after` is None if it reaches the goal.

    It can be a step, which the assumptions of the property allow if it `is_assumed`. It can also be an outcome of the
    fair steps in `groups`, of which a chain of retries is not a step.
    """

    after: Point | None
    is_step: bool = False
    is_assumed: bool = False
    groups: tuple[Group, ...] = ()


@frozen
class Outlook:
    """The moves from a point. `is_pending`: the premise was true, and the goal has not been true since then."""

    moves: tuple[Move, ...]
    needs_help: bool
    is_pending: bool


class Change(NamedTuple):
    """The moves in which a set gains an element, and those in which it loses one."""

    grows: Moves
    shrinks: Moves


def find_outlooks(
    liveness: ir.Liveness,
    clause: ir.LeadsTo,
    start: ir.Expr,
    interpreter: Interpreter,
    helpers: FairSteps,
    states: Mapping[State, Enabled],
) -> dict[Point, Outlook]:
    """The points of these states that lack the goal. They are pending from the formula `start` on.

    `helpers` has the steps that a proof may call helpful. Raises EvaluationError.
    """
    is_assumed, fair = interpreter.predicate(liveness.assumed), cache(helpers.enabled)
    premises = slow_step_premises(interpreter.spec, liveness)

    @cache
    def successors(state: State) -> dict[State, Move]:
        found: dict[State, Move] = {}
        for taken, _ in states[state].steps:
            name = interpreter.spec.actions[taken.action].qualified
            is_allowed = name not in liveness.excluded
            if is_allowed and name in premises:
                is_allowed = bool(interpreter.evaluate(premises[name], state, {b.uid: x for b, x in taken.choices}))
            if is_allowed or taken.state not in found:
                found[taken.state] = Move(None, True, is_allowed and is_assumed(state) and is_assumed(taken.state))
        for taken, group in fair(state).steps if is_assumed(state) else ():
            if group is not None:
                move = found.get(taken.state, Move(None))
                found[taken.state] = move._replace(groups=(*move.groups, group))
        return found

    outlooks: dict[Point, Outlook] = {}
    choices = list(islice(bindings(interpreter, clause.binders, next(iter(states)), {}), MAX_ELEMENTS))
    for names in Random(0).sample(choices, len(choices)):
        if sum(len(each.moves) for each in outlooks.values() if each.is_pending) > _ENOUGH_MOVES:
            break
        at = partial(Point, interpreter, tuple(names.values()))
        has_goal, is_start = (interpreter.predicate([each], names) for each in (clause.goal, start))
        waiting = [state for state in states if not has_goal(state)]
        for state in waiting:
            moves = (move if has_goal(to) else move._replace(after=at(to)) for to, move in successors(state).items())
            needs_help = is_assumed(state) and not fair(state).cut  # a step that a bound disables may help
            outlooks[at(state)] = Outlook(tuple(moves), needs_help, is_pending=False)
        todo = [at(state) for state in waiting if is_start(state)]
        for point in todo:
            if point in outlooks and not outlooks[point].is_pending:
                outlooks[point] = replace(outlooks[point], is_pending=True)
                todo += (move.after for move in outlooks[point].moves if move.after and move.is_step)
    return outlooks


def change_of(members: Members) -> Change:
    grows = shrinks = 0
    for before, after in members.values():
        grows |= after & ~before
        shrinks |= before & ~after
    return Change(grows, shrinks)


class Sample:
    """The moves from some points. Each point also has an idle move, and one that reaches the goal changes no set."""

    def __init__(self, spec: ir.Spec, clause: ir.LeadsTo, outlooks: Mapping[Point, Outlook]) -> None:
        self._clause, self._analysis, self._outlooks = clause, Analysis(spec), outlooks
        self._moves = [(point, move) for point, each in outlooks.items() for move in (Move(point), *each.moves)]
        self.all: Moves = (1 << len(self._moves)) - 1
        self.arriving = self._select(lambda _, move: move.after is None)
        self.steps = self._select(lambda _, move: move.is_step)
        self.assumed = self._select(lambda _, move: move.is_assumed)
        self.pending = self._select(lambda point, _: outlooks[point].is_pending)
        self._classes = cache(self._group_points)
        numbers: dict[Point, int] = {}
        self._ends = [
            (numbers.setdefault(point, len(numbers)), numbers.setdefault(move.after or point, len(numbers)))
            for point, move in self._moves
        ]
        self._points = list(numbers)
        self._waiting = {numbers[point] for point, each in outlooks.items() if each.needs_help}

    def _select(self, is_wanted: Callable[[Point, Move], bool]) -> Moves:
        return _to_bits(is_wanted(point, move) for point, move in self._moves)

    def points_of(self, moves: Moves) -> Iterator[Point]:
        """The points before and after these moves."""
        for number in _to_numbers(moves):
            yield from (self._points[end] for end in self._ends[number])

    def measure(self, binders: Sequence[ir.Binder], condition: ir.Expr) -> Members:
        """The members of the set of the choices that satisfy the condition. Raises one of the `UNMEASURABLE`."""
        parts = [condition, *(binder.domain for binder in binders if binder.domain is not None)]
        reads = frozenset[str]().union(*map(self._analysis.variables_read, parts))
        names = [binder.uid for binder in self._clause.binders]
        uses_names = any(free_uids(part).intersection(names) for part in parts)
        points, before, after = self._classes(reads, uses_names)
        flags: defaultdict[Element, bytearray] = defaultdict(lambda: bytearray(b"0" * len(points)))
        for number, (interpreter, values, state) in enumerate(points):
            choices = bindings(interpreter, binders, state, dict(zip(names, values, strict=True)))
            for count, bound in enumerate(choices):
                if count == MAX_ELEMENTS:
                    raise TooManyElements
                if interpreter.evaluate(condition, state, bound):
                    flags[tuple(bound[binder.uid] for binder in binders)][number] = ord("1")
        return {x: (int(bytes(before(own)), 2), int(bytes(after(own)), 2)) for x, own in flags.items()}

    def _group_points(self, reads: frozenset[str], uses_names: bool) -> tuple[list[Point], _Gather, _Gather]:
        """One point for each value of these variables, and the ways from these to the starts and ends of all moves."""
        places = cache(lambda machine: [i for i, v in enumerate(machine.spec.variables) if v.name in reads])
        numbers: dict[object, int] = {}
        firsts: dict[int, Point] = {}
        classes = []
        for point in self._points:
            machine, values, state = point
            key = (machine, uses_names and values, machine.valuation_index(state), *(state[i] for i in places(machine)))
            classes.append(numbers.setdefault(key, len(numbers)))
            firsts.setdefault(classes[-1], point)
        before, after = ([classes[ends[side]] for ends in reversed(self._ends)] for side in (0, 1))
        return list(firsts.values()), _gather(before), _gather(after)

    def find_defects(self, covered: Moves, smaller: Moves) -> Moves:
        """The moves from points without a helpful step, and for each action one after which it no longer helps.

        The proof is about the `covered` moves, and its ranking shrinks in the `smaller` ones. Like the prover, this
        does without the actions that do not stay helpful.
        """
        helpful, unstable = self._helpful_actions(covered, smaller)
        stuck = {point for point, actions in helpful.items() if actions <= unstable.keys()}
        numbers = {unstable[action] for point in stuck for action in helpful[point]}
        return covered & _to_bits(point in stuck or n in numbers for n, (point, _) in enumerate(self._ends))

    def find_helpers(self, covered: Moves, smaller: Moves) -> set[int]:
        """Few actions that stay helpful, of which one helps at each point. There must be no defects."""
        helpful, unstable = self._helpful_actions(covered, smaller)
        choices = {frozenset(actions - unstable.keys()) for actions in helpful.values()}
        found = set[int]().union(*choices)
        for action in sorted(found, reverse=True):  # chains of retries come last, and have the largest formulas
            if all(each & found != {action} for each in choices):
                found.remove(action)
        return found

    def _helpful_actions(self, covered: Moves, smaller: Moves) -> tuple[dict[int, set[int]], dict[int, int]]:
        """The helpful actions of each point that needs one, and for some actions a move that ends their help."""
        others = [(number, *self._ends[number], self._moves[number][1]) for number in _to_numbers(covered & ~smaller)]
        helpful = {point: set[Group]() for _, point, _, _ in others if point in self._waiting}
        for number in _to_numbers(covered & smaller):
            if (point := self._ends[number][0]) in helpful:
                helpful[point].update(self._moves[number][1].groups)
        for _, point, _, move in others:
            if move.groups and point in helpful:
                helpful[point].difference_update(move.groups)
        unstable: dict[int, int] = {}
        for number, before, after, move in others:
            if move.is_assumed and before in helpful and after in helpful:
                for action, _ in helpful[before] - helpful[after]:
                    unstable.setdefault(action, number)
        return {point: {action for action, _ in groups} for point, groups in helpful.items()}, unstable


def _gather(places: Sequence[int]) -> _Gather:
    return itemgetter(*places) if len(places) > 1 else lambda flags: [flags[place] for place in places]


def _to_bits(flags: Iterable[bool]) -> Moves:
    return int("0" + "".join("01"[flag] for flag in flags)[::-1], 2)


def _to_numbers(moves: Moves) -> Iterator[int]:
    return (number for number, digit in enumerate(bin(moves)[:1:-1]) if digit == "1")
