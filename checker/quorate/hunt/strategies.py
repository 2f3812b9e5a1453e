"""The strategies of rounds: which features count as new, and how walks choose their steps.

No strategy is best for all bugs, and one that suits a bug finds it many times sooner than the others. So rounds take
turns with several, and draw their details at random. Coarse features come first: they keep the archive small, so that
walks get far. Each strategy continues with finer features when its own run out, and ends with whole states.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import IntEnum
from random import Random

from quorate.hunt.features import Aspect, StateLeaf
from quorate.language.analyses.expressions import Analysis
from quorate.native.compiler.lower.functions.gates import is_disruptive
from quorate.native.compiler.state_packing import Layout
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

_USUAL_WEIGHT, _RARE_WEIGHT = 10, 2
"""The weights of actions. Faults and losses are rare, because they are nearly always enabled, and undo progress."""

# Each round draws one value of each of these fields of `Strategy`. A value that is repeated is more likely.
_LENGTHS = (8, 16, 24)
"""Long walks cross regions without new features. Short ones return sooner to the rare states."""
_STEP_PENALTIES = (0, 0, 0, 1, 1, 3)
"""A penalty helps with bugs that need few faults, and delays those that need many."""
_RANKS_SHARE = 0.8
"""Ranks keep the archive small, but hide bugs that depend on the distance between two elements."""
_LENGTHS_SHARE = 0.3
"""These rounds are among those with ranks. Without the items of sequences, they miss bugs that need certain logs."""
_CANDIDATES = (8, 32)
"""More candidates concentrate the walks on the rarest features. Fewer spread them over the archive."""
_IMITATION_PERCENTS = (50, 80, 90)
"""Imitation completes long exchanges, but only those that some run has already shown."""
_TRIMMING_FACTORS = (0, 1, 1, 1, 2)
"""Trimming gives better states to start from, but takes time from the walks."""


_CORE = Aspect.DURABLE | Aspect.VOLATILE
_DETAIL = _CORE | Aspect.PEERS


class ViewScope(IntEnum):
    """The subject of one feature: a node, a pair of nodes, or the whole state with all its details."""

    SINGLES = 0
    PAIRS = 1
    WHOLE = 2


@frozen
class FeatureView:
    """A kind of feature: the values of some fields, given by their numbers, and of those that are global."""

    scope: ViewScope
    fields: frozenset[int]


@frozen
class Strategy:
    """The settings of one novelty search."""

    views: tuple[FeatureView, ...]
    """The views with which the search begins."""
    finer: tuple[FeatureView, ...]
    """The search adds the next of these views whenever it finds no new features."""
    weights: tuple[int, ...]
    """The weight of each action. 0 leaves it out."""
    length: int
    """The steps of a walk after its last new feature."""
    step_penalty: int
    """A state counts as `2 ** step_penalty` times more common for each costly step in the run to it."""
    ranks: bool
    """Whether the elements of orders count by rank; see features.py."""
    candidates: int
    """A walk starts from the rarest of so many random features."""
    imitation: int
    """The percentage of walks that imitate another run."""
    trimming: int
    """The most steps for trimming runs, for each step of a walk."""
    lengths: bool = False
    """Whether sequences count only by their lengths; see features.py."""


@frozen
class ModelFacts:
    """The facts about a problem from which strategies are made. Fields are given by their numbers."""

    aspects: Mapping[int, Aspect]
    """The aspect of each field."""
    goal_fields: frozenset[int]
    """The fields that goals read."""
    are_rare: Sequence[bool]
    """For each action, whether walks should seldom take it."""

    def fields(self, aspects: Aspect) -> frozenset[int]:
        return frozenset(field for field, aspect in self.aspects.items() if aspect in aspects)

    def sample_fields(self, count: int, aspects: Aspect, rng: Random) -> frozenset[int]:
        """A few random fields."""
        fields = sorted(self.fields(aspects))
        return frozenset(rng.sample(fields, min(count, len(fields))))


def facts_of(problem: Problem, layout: Layout, leaves: Iterable[StateLeaf]) -> ModelFacts:
    """The facts about a problem, whose states have these leaves."""
    spec = problem.interpreter.spec
    analysis, aspects = Analysis(spec), {leaf.field: leaf.aspect for leaf in leaves}
    read = {name for goal in problem.goals for clause in goal.clauses for name in analysis.variables_read(clause)}
    goal_fields = {number for number, field in enumerate(layout.fields) if field.name in read}
    are_rare = [is_disruptive(action) or action.kind == "lose" for action in spec.actions]
    return ModelFacts(aspects, frozenset(goal_fields & aspects.keys()), are_rare)


type ViewChoice = Callable[[ModelFacts, Random], tuple[FeatureView, ...]]


# A view of few fields has few features, so walks get far. One of more fields distinguishes more situations.
def _node_view(fields: frozenset[int]) -> FeatureView:
    return FeatureView(ViewScope.SINGLES, fields)


def _pair_view(fields: frozenset[int]) -> FeatureView:
    return FeatureView(ViewScope.PAIRS, fields)


def _node_views(facts: ModelFacts, _: Random) -> tuple[FeatureView, ...]:
    return (_node_view(facts.fields(_CORE)),)


def _pair_views(facts: ModelFacts, _: Random) -> tuple[FeatureView, ...]:
    return (_pair_view(facts.fields(_CORE)),)


def _detail_views(facts: ModelFacts, _: Random) -> tuple[FeatureView, ...]:
    return _node_view(facts.fields(_DETAIL)), _pair_view(facts.fields(Aspect.DURABLE))


def _disk_views(facts: ModelFacts, _: Random) -> tuple[FeatureView, ...]:
    return _node_view(facts.fields(_CORE)), _pair_view(facts.fields(Aspect.DURABLE))


def _goal_views(facts: ModelFacts, rng: Random) -> tuple[FeatureView, ...]:
    return (
        _pair_view(facts.goal_fields | facts.sample_fields(1, _CORE, rng)),
        _node_view(facts.goal_fields | facts.sample_fields(4, _CORE, rng)),
        _pair_view(facts.sample_fields(2, _CORE, rng)),
        _node_view(facts.sample_fields(3, _DETAIL, rng)),
    )


def _near_goal_views(facts: ModelFacts, rng: Random) -> tuple[FeatureView, ...]:
    return _node_view(facts.goal_fields | facts.sample_fields(4, _CORE, rng)), _pair_view(facts.goal_fields)


def _few_field_views(facts: ModelFacts, rng: Random) -> tuple[FeatureView, ...]:
    singles = (_node_view(facts.sample_fields(4, _DETAIL, rng)) for _ in range(3))
    return *singles, *(_pair_view(facts.sample_fields(3, _CORE, rng)) for _ in range(2))


def single_field_views(facts: ModelFacts, rng: Random) -> tuple[FeatureView, ...]:
    """The ways in which two nodes can differ in one field. A livelock often keeps such a disagreement."""
    return tuple(_pair_view(frozenset([field])) for field in sorted(facts.sample_fields(8, _CORE, rng))) or _pair_views(
        facts, rng
    )


PORTFOLIO: tuple[ViewChoice | None, ...] = (
    *(None, _goal_views, _near_goal_views, _node_views, _goal_views, _few_field_views, _near_goal_views),
    *(_pair_views, _goal_views, _node_views, _few_field_views, _near_goal_views, _detail_views, _disk_views),
)
"""How the rounds choose their views, in turn. None stands for a breadth-first search."""


def draw_strategy(choose_views: ViewChoice, facts: ModelFacts, rng: Random) -> Strategy:
    """A strategy with such views, and with random other settings."""
    views, everything = choose_views(facts, rng), facts.fields(~Aspect(0))
    ladder = (
        _node_view(facts.fields(_CORE)),
        _node_view(facts.fields(_DETAIL)),
        _pair_view(facts.fields(_DETAIL)),
        _pair_view(facts.fields(_DETAIL | Aspect.GHOST)),
        _pair_view(everything),
        FeatureView(ViewScope.WHOLE, everything),
    )
    finer = tuple(view for view in dict.fromkeys(ladder) if view not in views)
    weights = tuple(_RARE_WEIGHT if is_rare else _USUAL_WEIGHT for is_rare in facts.are_rare)
    return Strategy(
        views,
        finer,
        weights,
        length=rng.choice(_LENGTHS),
        step_penalty=rng.choice(_STEP_PENALTIES),
        ranks=(detail := rng.random()) < _RANKS_SHARE,
        lengths=detail < _LENGTHS_SHARE,
        candidates=rng.choice(_CANDIDATES),
        imitation=rng.choice(_IMITATION_PERCENTS),
        trimming=rng.choice(_TRIMMING_FACTORS),
    )


def usual_strategy(facts: ModelFacts, rng: Random) -> Strategy:
    """A strategy with the views that find the most bugs."""
    return draw_strategy(_goal_views, facts, rng)
