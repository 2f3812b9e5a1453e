"""Real runs that follow a candidate: its stem once, and then its loop for a number of rounds."""

from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain, pairwise
from operator import ge

from quorate.bounds import Limit
from quorate.interpret.interpreter import CutStep, EnabledStep, State
from quorate.interpret.replay import NotARun, consumed_message
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.traverse import assigned_variables, walk_with_callees
from quorate.search.liveness.disproving.longer.bounds import HUGE_NUMBER
from quorate.search.liveness.disproving.longer.resizing import initial_states, is_assumed, label_of
from quorate.search.liveness.disproving.unbounded.attempt import BreakOffPoint, PropertySearch
from quorate.search.liveness.disproving.unbounded.graph import SPARE, Node, ShiftEdge
from quorate.search.liveness.disproving.unbounded.view import ClauseView, MergeKey, clause_choices
from quorate.search.liveness.fair_steps import FairStep, Group
from quorate.search.liveness.replay import checked_loop, loop_from_state, unserved_groups, violation_of

_MAX_AFTER_END = 200  # states


class CannotFollow(Exception):
    """The real run cannot follow the candidate."""


class OrderTooShort(Exception):
    """The run needs more elements of the order with this number."""

    def __init__(self, order: int) -> None:
        self.order = order


class BlockedByBound(Exception):
    """A fair step is due, but a constraint or a bound that cannot be lifted stops it."""


class RepeatedRun:
    """A run of the system of a view. `rounds` has the number of the state at which each round begins or ends.

    `obstacle` says why it has fewer rounds than were asked for, unless it `is_closed`. If it `has_guessed`,
    a step of the loop has had several counterparts.
    """

    def __init__(self, view: ClauseView, start: Node, source: ClauseView, attempt: PropertySearch) -> None:
        """Follow the stem of a node, which belongs to the view `source`.

        Raises CannotFollow, OrderTooShort and `OBSTACLES`.
        """
        self.view = view
        self.system = view.system
        self._source = source
        self.attempt = attempt
        self.steps: list[EnabledStep] = []
        self.obstacle, self.has_guessed = "", False
        self._node, stem = start.stem()
        interpreter, recorded = self.system.interpreter, self._node.state
        is_kept = interpreter.is_initial(recorded) and is_assumed(interpreter, recorded)
        starts = chain([recorded] * is_kept, initial_states(interpreter, view.target.valuation))
        first = next((state for state in starts if self._matches_node(state, None, self._node)), None)
        if first is None:
            raise CannotFollow
        self.states: list[State] = [first]
        for edge in stem:  # its steps are real, and another choice with the same abstract state may lead elsewhere
            steps = sorted(self._steps_for(edge), key=lambda step: label_of(step.taken) != label_of(edge.step.taken))
            self._take_step(self._matching_step(edge, steps))
            self._node = edge.target
        self.rounds = [len(self.steps)]

    def repeat_round(self, loop: Sequence[ShiftEdge]) -> None:
        """Take one more round, through states like those of the loop."""
        for edge in loop:
            self._take_step(self._matching_step(edge, self._steps_for(edge)))
            self._node = edge.target
        self.rounds.append(len(self.steps))

    def end_early(self, obstacle: str) -> None:
        """Drop the steps of an unfinished round."""
        self.obstacle = obstacle
        del self.steps[self.rounds[-1] :], self.states[self.rounds[-1] + 1 :]

    def break_off_point(self) -> BreakOffPoint | None:
        """Return the run up to its last whole round that leaves its numbers headroom to grow, if there is one."""
        for end in reversed(self.rounds[1:]):
            if max(tops := self.view.abstract_state(self.states[end]).tops, default=0) ** 2 < HUGE_NUMBER:
                return BreakOffPoint(self.view.target, Run(self.states[0], tuple(self.steps[:end])), tops)
        return None

    @property
    def execution(self) -> Run:
        return Run(self.states[0], tuple(self.steps))

    @property
    def tops(self) -> list[int]:
        """The greatest element of each order in any state."""
        return [*map(max, zip(*(self.view.abstract_state(state).tops for state in self.states), strict=True))]

    @property
    def is_closed(self) -> bool:
        """Whether it has come back to the state at which a round began."""
        return self.states[-1] in (self.states[number] for number in self.rounds[:-1])

    @property
    def moving_orders(self) -> list[str]:
        """The orders in which the second half of the rounds moves on."""
        first, last = (
            self.view.abstract_state(self.states[self.rounds[at]]).tops for at in (len(self.rounds) // 2, -1)
        )
        return [name for name, a, b in zip(self.system.facts.orders, first, last, strict=True) if a < b]

    @property
    def spec(self) -> ir.Spec:
        """The spec with only the fair actions and those that the run takes."""
        spec = self.system.bounds.spec
        taken = {step.action for step in self.steps}
        return replace(spec, actions=tuple(a for number, a in enumerate(spec.actions) if a.fairness or number in taken))

    def _matches_node(self, state: State, before: MergeKey | None, node: Node) -> bool:
        self.attempt.count_state()
        return self.view.key(state, before) == node.key and all(
            map(ge, self.view.abstract_state(state).extent, node.extent)
        )

    def _steps_for(self, edge: ShiftEdge) -> list[FairStep]:
        """Return the steps of the action of an edge, with those of the same fairness group first."""
        wanted = edge.step.group
        here = self.view.abstract_state(self.states[-1])
        name = wanted and self._source.name(wanted, self._source.abstract_state(self._node.state))
        steps = self.system.steps_of_action(self.states[-1], edge.step.taken.action)
        return sorted(steps, key=lambda step: (step.group and self.view.name(step.group, here)) != name)

    def _matching_step(self, edge: ShiftEdge, steps: Iterable[FairStep]) -> FairStep | None:
        """Return the first of these steps that leads to a state like the target of an edge, or None."""
        return next((s for s in steps if self._matches_node(s.taken.state, self._node.key, edge.target)), None)

    def _take_step(self, step: FairStep | None) -> None:
        """Append a step. Raises OrderTooShort near the end of an order, and otherwise CannotFollow if there is none."""
        self.attempt.count_state(self.system.elements_in(self.states[-1]))
        if step is None:
            self._require_jump_headroom()
            raise CannotFollow
        self._require_headroom(step.taken.state, [SPARE] * len(self.system.sizes))
        self.steps.append(step.taken)
        self.states.append(step.taken.state)

    def _require_jump_headroom(self) -> None:
        """Raise OrderTooShort if a missing step may only need a longer order.

        A step may skip elements, as far as the search has gone. One that a bound stops may jump any distance.
        """
        state = self.states[-1]
        self._require_headroom(state, [size if size < HUGE_NUMBER else 0 for size in self._source.system.sizes])
        cuts = {step.bound for step in self.system.interpreter.steps(state) if isinstance(step, CutStep)}
        passed = {bound.name for bound in cuts if isinstance(bound, Limit)}
        for order, name in enumerate(self.system.facts.orders) if self._source.system.bounds.has_jumps else ():
            if name in passed:
                raise OrderTooShort(order)

    def _require_headroom(self, state: State, spare: Sequence[int]) -> None:
        for order, top in enumerate(self.view.abstract_state(state).tops):
            if top + spare[order] >= self.system.sizes[order]:
                raise OrderTooShort(order)

    # --- rounds that differ from the loop -----------------------------------------------------------

    def repeat_actions(self, loop: Sequence[ShiftEdge]) -> None:
        """Take one more round with those steps of the loop that are possible, also if they reach the goal. The run
        stops before one that is not possible, if it is fair to stop there."""
        for edge in loop:
            if steps := self._counterparts(edge):
                self.has_guessed |= len({step.taken.state for step in steps}) > 1
                self._take_step(steps[0])
            elif None in self._successors(self.states[-1], [edge.step.taken.action]):
                self._require_jump_headroom()
                raise BlockedByBound
            elif not self._enabled_groups(self.states[-1]):
                self.rounds.append(len(self.steps))
                break
            self._node = edge.target
        self.rounds.append(len(self.steps))

    def _counterparts(self, edge: ShiftEdge) -> list[FairStep]:
        """Return the steps that may stand for that of an edge.

        They have its choices, apart from elements, which may shift.
        """
        wanted = self._source.system.facts.fact_of_choices(edge.step.taken)
        label = label_of(edge.step.taken)
        steps = [s for s in self._steps_for(edge) if self.system.facts.fact_of_choices(s.taken).shape == wanted.shape]
        like = [step for step in steps if self._matches_node(step.taken.state, self._node.key, edge.target)]
        same = [step for step in steps if label_of(step.taken) == label]
        return [*like, *same] if like or (same and not wanted.elements) else steps

    def adapt_round(self, loop: Sequence[ShiftEdge]) -> None:
        """Take one more round that avoids the goal: those steps of the loop that are possible, and then whatever the
        fair steps need that have waited all this time. Raises CannotFollow if one of them can only reach the goal."""
        waiting = self._enabled_groups(self.states[-1])
        for edge in loop:
            if steps := self._steps_avoiding_goal(self._steps_for(edge)):
                waiting = self._take_and_update_waiting(waiting, self._closest_step(edge, steps))
            self._node = edge.target
        while waiting:
            if (step := self._step_for_waiting(waiting)) is None:
                self._require_jump_headroom()
                raise BlockedByBound if waiting <= self.system.enabled(self.states[-1]).cut else CannotFollow
            waiting = self._take_and_update_waiting(waiting, step)
        self.rounds.append(len(self.steps))

    def neglects_step_to_goal(self, start: int, *, without_elements: bool = False) -> bool:
        """Return whether the steps from a state on are unfair to a group of steps that all reach the goal.

        A group `without_elements` is the same in each round.
        """
        loop = loop_from_state(self.system, self.execution, start)
        avoiding = self._steps_avoiding_goal(step for enabled in loop.enabled for step in enabled.steps)
        neglected = unserved_groups(self.system, loop) - {step.group for step in avoiding}
        return any(not (without_elements and self.system.group_parameters(group).elements) for group in neglected)

    def may_branch(self) -> bool:
        """Return whether a step of the whole spec may leave the run without reaching the goal.

        If a size enables such a step, no small instance has it, so no other loop stands for it. The period of the run
        does not cover an action that is neither fair nor taken. So that must read nothing which the run changes, except
        in guards that it already passes, and then it must have only one outcome.
        """
        bounds, taken = self._source.system.bounds, {step.action for step in self.steps}
        whole = self._source.system.with_sizes(self.system.sizes, bounds=bounds, meter=self.attempt.meter)
        changed = {name for number in taken for name in assigned_variables(bounds.spec, bounds.spec.actions[number])}

        def is_constant(part: object) -> bool:
            return not any(isinstance(x, ir.Read) and x.name in changed for x in walk_with_callees(bounds.spec, part))

        for number, action in enumerate(bounds.spec.actions):
            if number in taken or action.fairness or is_constant(action):
                continue
            effects = [line for line in action.body if not isinstance(line, ir.Require)]
            has_one_outcome = not action.parameters and all(
                isinstance(x, ir.Assign) and is_constant(x) for x in effects
            )
            if not (has_one_outcome and whole.steps_of_action(self.states[-2], number)):
                return True
        return any(
            step.taken.state not in (state, following)
            for state, following in pairwise(self.states)
            for step in self._steps_avoiding_goal(whole.enabled(state).steps)
        )

    def misses_some_goal(self, start: int, *, must_be_fair: bool) -> bool:
        """Return whether the run, with its loop from `start` on, violates any clause for any of its names."""
        current_target, interpreter = self.view.target, self.system.interpreter
        for target in (
            choice
            for choice in clause_choices(interpreter, current_target.property_)
            if choice.valuation == current_target.valuation
        ):
            self.attempt.count_state(len(self.steps))
            violation = violation_of(interpreter, current_target.property_, target.clause, target.names)
            with suppress(NotARun):
                checked_loop(self.system, self.execution, start, violation, lambda _: must_be_fair)
                return True
        return False

    def can_go_on_with(self, actions: Collection[int]) -> bool:
        """Return whether these actions may change the last state twice in a row.

        A later state in which no counter is smaller counts too.
        """
        states = [self.states[-1]]
        tops = self.view.abstract_state(self.states[-1]).tops
        for state in states:  # the list grows
            self.attempt.count_state()
            if any(after is None or self._successors(after, actions) for after in self._successors(state, actions)):
                return True
            later = dict.fromkeys(step.taken.state for step in self.system.enabled(state).steps)
            states += [
                successor
                for successor in later
                if successor not in states and all(map(ge, self.view.abstract_state(successor).tops, tops))
            ]
            if len(states) > _MAX_AFTER_END:
                return True
        return False

    def _successors(self, state: State, actions: Iterable[int]) -> list[State | None]:
        """Return the other states to which these actions lead, with None for a step that is undefined or cut."""
        steps = (
            step for action in actions for step in self.system.interpreter.machine(state).labelled_steps(state, action)
        )
        return [after for step in steps if (after := step.state if isinstance(step, EnabledStep) else None) != state]

    def _closest_step(self, edge: ShiftEdge, steps: Sequence[FairStep]) -> FairStep:
        """Return the step to a state like the target of an edge, or else one with its choices, apart from elements."""
        wanted = self._source.system.facts.fact_of_choices(edge.step.taken).shape
        if edge.step.group is None:  # no name of a group has put the right elements first
            steps = sorted(steps, key=lambda step: label_of(step.taken) != label_of(edge.step.taken))
        steps = sorted(steps, key=lambda step: self.system.facts.fact_of_choices(step.taken).shape != wanted)
        return self._matching_step(edge, steps) or steps[0]

    def _enabled_groups(self, state: State) -> frozenset[Group]:
        return self.system.enabled(state).groups

    def _take_and_update_waiting(self, waiting: frozenset[Group], step: FairStep) -> frozenset[Group]:
        """Take a step, and return the groups that it neither takes nor disables."""
        self._take_step(step)
        return waiting and (waiting & self._enabled_groups(step.taken.state)) - {step.group}

    def _steps_avoiding_goal(self, steps: Iterable[FairStep]) -> list[FairStep]:
        violation, bounds = self.view.violation, self.system.bounds
        allowed = (
            s for s in steps if s.taken.action not in violation.excluded and not bounds.forbids_action(s.taken.action)
        )
        return [s for s in allowed if not violation.goal(s.taken.state) and violation.assumed(s.taken.state)]

    def _step_for_waiting(self, waiting: frozenset[Group]) -> FairStep | None:
        """Return a step that loses the message of a waiting group, or else takes such a group, or else disables one."""
        actions = self.system.bounds.spec.actions
        steps = self._steps_avoiding_goal(self.system.enabled(self.states[-1]).steps)
        messages = {(actions[action].message, *values[-1:]) for action, values in waiting if actions[action].is_handler}
        losses = (s for s in steps if actions[s.taken.action].kind == "lose")
        losing = (s for s in losses if consumed_message(actions[s.taken.action], s.taken) in messages)
        taking = (s for s in steps if s.group in waiting)
        disabling = (s for s in steps if not waiting <= self._enabled_groups(s.taken.state))
        return next(chain(losing, taking, disabling), None)
