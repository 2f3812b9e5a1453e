"""The obstacles that leave a liveness result open, each with a fact and the way around it.

They only explain a result, and never change it. A fact that is a guess says "may" or "perhaps".
"""

from collections.abc import Iterable, Sequence
from typing import assert_never

from quorate.bounds import Bound, Constraint, EndOf, Limit
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.proving.abstraction.check import Reason
from quorate.search.reporting.forecast import with_settings
from quorate.support.frozen import frozen
from quorate.verdict.notes import Note

NO_LIMIT = "none"
"""The value for `--set` that removes a limit on steps."""

_MAX_STEPS = 3  # that a text names for one bound
_SMALL_VALUE = 10  # the value to try for a large constant


@frozen
class BlockingBound:
    """A `bound` that disables steps in the instance, and some of these `steps`.

    `larger` is a value for `--set` that allows more, unless there is none that keeps the system the same.
    """

    bound: Bound
    steps: tuple[str, ...]
    larger: int | str | None

    @property
    def name(self) -> str:
        """The name for `--set`, or the formula of a constraint."""
        return bound_name(self.bound)


@frozen
class BoundsUsedUp:
    """No run within the bounds is fair. In one that misses the goal, the `stops` disable fair steps for good.

    `has_slow_step`: one of these steps is slow.
    """

    stops: tuple[BlockingBound, ...]
    has_slow_step: bool


@frozen
class VacuousWithinBounds:
    """A property is vacuous in an instance with `stops`. `is_cause`: it is not vacuous with a larger bound."""

    stops: tuple[BlockingBound, ...]
    is_cause: bool


@frozen
class LargeConstant:
    """A number of the spec that the searches beyond the bounds may not reach. `--set` can change it if it `is_open`."""

    text: str
    value: int
    is_open: bool


@frozen
class UnprovedBeyondBounds:
    """No run is known to violate a property, but the `stops` or the `whole` orders and numbers may hide one.

    `failure` is that of the abstraction of counters, if it could help.
    """

    stops: tuple[BlockingBound, ...]
    whole: tuple[str, ...]
    failure: Reason | None


type Obstacle = VacuousWithinBounds | LargeConstant | UnprovedBeyondBounds
"""The reason why a property holds only within the bounds."""


def bound_name(bound: Bound) -> str:
    return bound.order if isinstance(bound, EndOf) else bound.name if isinstance(bound, Limit) else bound.text


def describe_used_up(obstacle: BoundsUsedUp, command: str) -> Note:
    """Return the reason for an undecided property. `command` repeats the check of the instance."""
    fact = "each fair run goes beyond the bounds of the instance"
    if not obstacle.stops:
        return Note(fact)
    guard = "`assuming slow … requiring`" if obstacle.has_slow_step else "`require` or `fair where`"
    advice = (
        f"no bound is enough for a fair step that never ends, so say with {guard} when it does; "
        f"if it only needs more room, {_suggest_larger_bounds(obstacle.stops, command)}"
    )
    return Note(f"{fact}: {_describe_disabled_steps(obstacle.stops, 'fair step')}", advice)


def describe_obstacle(names: Sequence[str], obstacle: Obstacle, command: str) -> Note:
    """Return the note for some properties that have the same obstacle. `command` repeats the check of the instance."""
    subject = join_words(names)
    verb = "is" if len(names) == 1 else "are"
    unproved = f"{subject} {verb} not shown beyond the bounds"
    match obstacle:
        case VacuousWithinBounds(stops, is_cause):
            fact = f"{subject} {verb if is_cause else 'may be'} vacuous only because {_describe_disabled_steps(stops)}"
            return Note(fact, f"to check more, {_suggest_larger_bounds(stops, command)}")
        case LargeConstant(text, value, is_open):
            number = f"the number {value:,}" if text == str(value) else f"`{text}`, which is {value:,}"
            fix = f"run: {with_settings(command, {text: _SMALL_VALUE})}" if is_open else "change it in the spec"
            fact = f"{unproved}: the searches there may have ended before a run reaches {number}"
            return Note(fact, f"to check a small value, {fix}")
        case UnprovedBeyondBounds(stops, whole, failure):
            facts = [_describe_disabled_steps(stops)] if stops else []
            if whole:
                facts.append(f"the spec may depend on the bound of {join_words(whole)}, as it ranges over all values")
            if failure is not None:
                facts.append(f"the abstraction of counters {failure.value} (`quorate explain liveness-limits`)")
            advice = f"to check more, {_suggest_larger_bounds(stops, command)}" if stops else ""
            return Note(f"{unproved}: {'; '.join(facts)}", advice)
        case _:
            assert_never(obstacle)


def _describe_disabled_steps(stops: Iterable[BlockingBound], noun: str = "") -> str:
    """Return words such as "the end of Term disables the fair step `campaign`"."""
    facts = []
    for stop in stops:
        steps = [f"`{step}`" for step in stop.steps[:_MAX_STEPS]]
        article = f"the {noun}{'s' if len(steps) > 1 else ''} " if noun else ""
        facts.append(f"{_describe_bound(stop.bound)} disables {article + join_words(steps) if steps else 'steps'}")
    return ", and ".join(facts)


def _describe_bound(bound: Bound) -> str:
    if isinstance(bound, Constraint):
        return f"the constraint `{bound.text}`"
    return f"the limit {bound}" if isinstance(bound, Limit) else f"the {bound}"


def _suggest_larger_bounds(stops: Sequence[BlockingBound], command: str) -> str:
    """Return the way to allow more. A limit that can be removed comes first: longer orders cost many more states."""
    stops = [stop for stop in stops if stop.larger == NO_LIMIT] or stops
    fixes = dict.fromkeys(
        "weaken the constraint" if isinstance(stop.bound, Constraint) else f"raise the bound of {stop.name}"
        for stop in stops
        if stop.larger is None
    )
    if settings := {stop.name: stop.larger for stop in stops if stop.larger is not None}:
        return join_words([*fixes, f"run: {with_settings(command, settings)}"], "or")
    return join_words(fixes, "or")
