"""The fairness of steps as the interpreter sees it: which groups are enabled in a state, and which does a step take."""

from collections.abc import Container, Iterable, Sequence
from itertools import takewhile
from typing import NamedTuple

from quorate.bounds import EndOf
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.language import ir
from quorate.language.analyses.liveness import fairness_representatives
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.passes.limits import with_limits
from quorate.support.frozen import frozen

type Group = tuple[int, tuple[Value, ...]]
"""A fairness group: the number of an action, and the values of its `fair_parameters`. In a fair choice, the first
action stands for all. Where a bound disables the step before all parameters are chosen, a group has only the first
values: this stands for all groups that begin with them."""


class FairStep(NamedTuple):
    """A step that changes the state, with its fairness group, or None if it need not be taken."""

    taken: EnabledStep
    group: Group | None


@frozen
class Enabled:
    """The steps from a state that change it, and the fairness groups that only a bound of the instance disables.

    `bounded`: a bound disables a step, fair or not. The end of an order of nodes adds no group to `cut`.
    """

    steps: tuple[FairStep, ...]
    cut: frozenset[Group]
    bounded: bool

    @property
    def groups(self) -> frozenset[Group]:
        """All enabled groups. A group counts as enabled if only a bound of the instance disables it."""
        return self.cut.union(step.group for step in self.steps if step.group is not None)


class FairSteps:
    """The steps of an instance with their fairness."""

    def __init__(self, interpreter: Interpreter) -> None:
        self.interpreter = interpreter
        self._fairness = [action.fairness for action in interpreter.spec.actions]
        self._leaders = fairness_representatives(interpreter.spec)
        self._real_ends = {EndOf(name) for name in node_orders(interpreter.spec)}
        self._ignored = [i for i, v in enumerate(interpreter.spec.variables) if v.kind in ("ghost", "limit")]

    @staticmethod
    def for_instance(unlimited: ir.Spec, decl: ir.InstanceDecl) -> FairSteps:
        """Return the steps of a spec from `split_liveness`, within the limits of an instance."""
        return FairSteps(Interpreter(instantiate(with_limits(unlimited, decl, changes_only=True), decl)))

    def is_strong(self, group: Group) -> bool:
        """Return whether the fairness of the group is strong."""
        fairness = self._fairness[group[0]]
        return fairness is not None and fairness.strength == "strong"

    def enabled(self, state: State) -> Enabled:
        """Return all steps from a state that change it.

        Raises EvaluationError if a step or its fairness is undefined.
        """
        return self._with_groups(state, self.interpreter.steps(state))

    def is_in_groups(self, state: State, step: CutStep, groups: Container[Group]) -> bool:
        """Whether a step that a bound disables belongs to one of these groups."""
        return self.group_of_step(state, step) in groups

    def _with_groups(self, state: State, outcomes: Iterable[EnabledStep | CutStep | FailedStep]) -> Enabled:
        steps, cut, bounded = [], set(), False
        for step in outcomes:
            match step:
                case EnabledStep():
                    if step.state != state:
                        group = self.group_of_step(state, step) if self.is_change(state, step.state) else None
                        steps.append(FairStep(step, group))
                case CutStep():
                    bounded = True
                    if step.bound not in self._real_ends and (group := self.group_of_step(state, step)) is not None:
                        cut.add(group)
                case FailedStep():
                    raise step.error
        return Enabled(tuple(steps), frozenset(cut), bounded)

    def is_change(self, before: State, after: State) -> bool:
        """Return whether a step changes more than ghost state and counters of limits, which other instances lack."""
        if not self._ignored:
            return True
        return any(a != b for i, (a, b) in enumerate(zip(before, after, strict=True)) if i not in self._ignored)

    def group_of_step(self, state: State, step: EnabledStep | CutStep) -> Group | None:
        """Return the fairness group of a step, or None if it need not be taken."""
        action = self.interpreter.spec.actions[step.action]
        if action.fairness is None:
            return None
        chosen = {binder.uid: value for binder, value in step.choices[: len(action.parameters)]}
        if action.fairness.where is not None:
            try:
                if not self.interpreter.evaluate(action.fairness.where, state, chosen):
                    return None
            except EvaluationError, KeyError:
                if isinstance(step, EnabledStep):
                    raise
        chosen_parameters = takewhile(lambda binder: binder.uid in chosen, action.fair_parameters)
        return self._leaders[step.action], tuple(chosen[binder.uid] for binder in chosen_parameters)

    def with_all_groups(self, enabled: Sequence[frozenset[Group]]) -> Sequence[frozenset[Group]]:
        """Return the groups enabled in each of several states, with incomplete groups expanded.

        A group with only the first values also gives all groups that begin with these values and occur in any of the
        states.
        """
        all_groups = frozenset[Group]().union(*enabled)
        short = {g for g in all_groups if len(g[1]) < len(self.interpreter.spec.actions[g[0]].fair_parameters)}
        if not short:
            return enabled
        meant = {
            start: {g for g in all_groups if g[0] == start[0] and g[1][: len(start[1])] == start[1]} for start in short
        }
        return [groups.union(*(meant[start] for start in groups & short)) for groups in enabled]
