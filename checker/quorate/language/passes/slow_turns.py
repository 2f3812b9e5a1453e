"""A weakly fair slow step happens if its own guards stay true, and the run is quiet again and again.

Call a state *quiet* if it enables no awaited step. With only the guards of `slow_steps`, each state that is not quiet
would excuse a slow step, so one timer could starve another. Strong fairness would assume too much, since a timer whose
own guard is false again and again need not expire. To demand the step without any quiet state would contradict its
guard, and so hide each run of ever busy handlers. So the step that makes timeouts slow picks one of two cases:

* Each such step is in a weakly fair choice with a *stand-in*, which is enabled if only the awaited steps disable it.
* The run is *ever busy*. It has no stand-ins, and a strongly fair step is enabled in its quiet states.

The property excludes these added steps. So in the first case, a step whose own guards stay true is taken. In the
second, only finitely many states are quiet. The runs of both cases are exactly those of the first sentence.

An added step only makes timeouts fast again, after which the case is picked anew. So a wrong pick is no dead end, and
these conditions contradict nothing: a scheduler can give each quiet state to the slow step that has waited longest.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.enabled import EnabledConditions
from quorate.language.ir import build
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.passes.fair_loss import with_last_duplicates
from quorate.language.passes.slow_steps import awaited_actions, limits_in, required_guards, with_slow_steps
from quorate.language.traverse import with_fresh_uids

_EVER_BUSY = "other steps never end"


def with_partial_synchrony(spec: ir.Spec, property_: ir.Liveness) -> ir.Spec:
    """A result of `prepare_for_fair_graphs` with only this property, and with steps in place of its `assuming slow`."""
    return with_fair_copies(with_fair_slow_steps(with_last_duplicates(spec), property_))


def with_fair_slow_steps(spec: ir.Spec, property_: ir.Liveness) -> ir.Spec:
    """The result of `with_slow_steps`, with these conditions. An action can then have several."""
    slowed = with_slow_steps(spec, property_)
    names = {line.action for line in property_.slow}
    single = without_outcomes(with_fair_copies(spec))
    members = [action for action in single.actions if action.qualified in names and _is_weak(action)]
    if not members or not (awaited := awaited_actions(spec, property_)):
        return slowed
    steps = _AddedSteps(slowed, property_, awaited)
    added = [*steps.stand_ins(members), steps.quiet_state_action()]

    def rewrite(action: ir.ActionDecl) -> ir.ActionDecl:
        if action.origin is ir.Origin.SLOWING:
            return steps.with_pick_of_case(action)
        if action.qualified in names and action.fairness and action.is_fair_alone and _is_weak(action):
            return replace(action, fairness=replace(action.fairness, more=(*action.fairness.more, _as_choice(action))))
        return action

    (rest,) = slowed.liveness
    return replace(
        slowed,
        variables=(*slowed.variables, steps.ever_busy),
        actions=(*map(rewrite, slowed.actions), *added),
        liveness=(replace(rest, excluded=(*rest.excluded, *(action.qualified for action in added))),),
    )


def _is_weak(action: ir.ActionDecl) -> bool:
    return action.fairness is not None and action.fairness.strength == "weak"


def _uncertain_as_observer(variable: ir.VariableDecl) -> ir.VariableDecl:
    """In an over-approximation, a stand-in must not be enabled where the real step may change nothing."""
    return replace(variable, kind="observer") if variable.origin is ir.Origin.COUNTER_STORED else variable


def _as_choice(action: ir.ActionDecl) -> ir.Fairness:
    """The first fairness condition of the action, as a choice that a stand-in can join."""
    fairness = action.fairness_conditions[0]
    alone = ir.FairChoice((action.qualified, _EVER_BUSY), tuple(range(len(action.parameters))))
    return replace(fairness, choice=fairness.choice or alone)


class _AddedSteps:
    def __init__(self, slowed: ir.Spec, property_: ir.Liveness, awaited: Sequence[ir.ActionDecl]) -> None:
        certain = tuple(map(_uncertain_as_observer, slowed.variables))
        self._spec, self._property, self._span = replace(slowed, variables=certain), property_, property_.slow[0].span
        self._is_busy = build.any_of([*map(EnabledConditions(slowed).formula, awaited)])
        self._is_slow = next(variable for variable in slowed.variables if variable.origin is ir.Origin.SLOWING)
        false = build.boolean(False, self._span)
        self.ever_busy = ir.VariableDecl(_EVER_BUSY, self._span, t.Bool(), false, "observer", origin=ir.Origin.TURNS)

    def with_pick_of_case(self, slowing: ir.ActionDecl) -> ir.ActionDecl:
        case = ir.Binder("is ever busy", t.Bool(), None, self._span, origin=ir.Origin.TURNS)
        picked = ir.Pick(case, None, self._span), ir.Assign(_EVER_BUSY, build.use(case), self._span)
        return replace(slowing, body=(*slowing.body, *picked))

    def stand_ins(self, members: Sequence[ir.ActionDecl]) -> Iterator[ir.ActionDecl]:
        """They are disabled in quiet states. There, a run must still end if a bound disables the slow step."""
        for number, action in enumerate(members, start=1):
            guards = self._require(build.read(self._is_slow), build.not_(build.read(self.ever_busy)), self._is_busy)
            guards += self._guards_without_waiting(action)
            fairness = replace(_as_choice(action), where=None)
            yield self._action(f"slow step {number} waits", action.parameters, guards, fairness)

    def _guards_without_waiting(self, action: ir.ActionDecl) -> Iterator[ir.Statement]:
        """The statements that pass if the action is enabled without waiting. A bound that hides this cuts them."""
        yield from self._require(*(guard.condition for guard in required_guards(self._spec, self._property, action)))
        is_enabled = EnabledConditions(self._spec).formula_for_parameters(action)
        for bound in limits_in(self._spec, action):
            beyond = EnabledConditions(self._spec, bound).formula_for_parameters(action)
            yield ir.Within(with_fresh_uids(build.compare(beyond, "=>", is_enabled)), bound, self._span)
        yield from self._require(is_enabled)

    def _require(self, *conditions: ir.Expr) -> list[ir.Statement]:
        return [ir.Require(with_fresh_uids(condition), self._span) for condition in conditions]

    def quiet_state_action(self) -> ir.ActionDecl:
        guards = self._require(build.read(self.ever_busy), build.not_(self._is_busy))
        return self._action("other steps end", (), guards, ir.Fairness("strong", None, self._span))

    def _action(
        self, name: str, parameters: tuple[ir.Binder, ...], guards: Sequence[ir.Statement], fairness: ir.Fairness
    ) -> ir.ActionDecl:
        span = self._span
        resets = (ir.Assign(flag.name, build.boolean(False, span), span) for flag in (self._is_slow, self.ever_busy))
        return ir.ActionDecl(
            name, span, "action", None, parameters, (*guards, *resets), fairness=fairness, origin=ir.Origin.TURNS
        )
