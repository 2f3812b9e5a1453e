"""Proposes the proof of a liveness clause, and another one after each counterexample."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, reduce
from itertools import islice
from operator import or_

from quorate.infer.rankings.candidates import Candidate, compared_keys, generate_candidates
from quorate.infer.rankings.condition import find_condition, moves_around
from quorate.infer.rankings.holders import guess_holders
from quorate.infer.rankings.sample import (
    UNMEASURABLE,
    Change,
    Members,
    Outlook,
    Point,
    Sample,
    change_of,
    find_outlooks,
)
from quorate.infer.rankings.search import find_faults, search_ranking
from quorate.infer.rankings.text import ProofWriter
from quorate.infer.rankings.vocabulary import Vocabulary
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance, instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.unbounded_orders import node_orders, unbounded_orders
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.ir import build
from quorate.language.load import make_expression_reader
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.language.passes.unbounded import with_bounds
from quorate.prove.liveness.fair_steps import with_usable_fair_steps
from quorate.prove.liveness.samples import sample_reachable_states
from quorate.search.liveness.fair_steps import FairSteps
from quorate.source import SpecError
from quorate.support.frozen import frozen

_STATES = 700  # of each instance; a proposal fits them all
_FIRST_MOVES = 1_500  # of each instance, on which all candidates are measured
_ADDED_POINTS = 60  # of those at which a proposal fails
_MAX_ROUNDS = 6
_SMALL_NUMBER = 2
_MAX_CANDIDATES = 1_500


@frozen
class Proposal:
    """The lines of a proof, the fair steps that it needs in the sample, and guesses for its lemmas."""

    lines: tuple[str, ...]
    helpers: frozenset[str]
    guesses: tuple[ir.Expr, ...] = ()


class ProofProposer:
    """Finds proofs of one clause that fit sampled states. The spec is that of a proof. `tick` may raise."""

    def __init__(self, spec: ir.Spec, liveness: ir.Liveness, clause: ir.LeadsTo, tick: Callable[[], None]) -> None:
        self._spec, self._liveness, self._clause, self._tick = spec, liveness, clause, tick
        self._premise = self._condition = clause.premise or build.boolean(True, clause.span)
        self._vocabulary, self._writer = Vocabulary(spec, liveness, clause), ProofWriter(spec, clause)
        self._finiteness, self._read = Finiteness(spec, unbounded_orders(spec)), make_expression_reader(spec, {})
        self._fair = with_usable_fair_steps(spec, liveness)
        self._is_readable = cache(self._check_text)
        ghosts = {variable.name for variable in spec.variables if variable.kind == "ghost"}
        reads = Analysis(spec).variables_read
        self._candidates = [
            each for each in generate_candidates(self._vocabulary) if not ghosts & reads(each.condition)
        ][:_MAX_CANDIDATES]
        self._outlooks: dict[Point, Outlook] = {}
        self._chosen: dict[Point, Outlook] = {}
        """The part of the sample on which all candidates are measured."""
        for decl in _sampled_instances(spec, liveness):
            with suppress(SpecError, EvaluationError):  # `check` reports the errors of instances
                self._add_instance(instantiate(prepare_for_stepping(spec, decl), decl))
        self._guesses = tuple(guess_holders(spec, Sample(spec, clause, self._outlooks), self._candidates))

    @property
    def has_sample(self) -> bool:
        """Whether an instance has a state between the premise and the goal."""
        return any(outlook.is_pending for outlook in self._outlooks.values())

    def _helpers(self, instance: Instance) -> FairSteps:
        usable = with_bounds(self._fair, instance.decl)
        return FairSteps(Interpreter(replace(instance, spec=replace(instance.spec, actions=usable.actions))))

    def _add_instance(self, instance: Instance) -> None:
        interpreter = Interpreter(instance)
        if states := dict(sample_reachable_states(interpreter, _STATES, self._tick)):
            found = find_outlooks(
                self._liveness, self._clause, self._premise, interpreter, self._helpers(instance), states
            )
            self._outlooks |= found
            moves = sum(1 + len(outlook.moves) for outlook in found.values())
            self._chosen |= dict(islice(found.items(), 0, None, moves // _FIRST_MOVES + 1))

    def add_counterexample(self, instance: Instance, state: State) -> None:
        """Let later proposals also fit a state in which an obligation of the last one fails."""
        steps = FairSteps(Interpreter(instance))
        with suppress(EvaluationError):
            states = {state: steps.enabled(state)}
            states |= {step.taken.state: steps.enabled(step.taken.state) for step in states[state].steps}
            found = find_outlooks(
                self._liveness, self._clause, self._condition, steps.interpreter, self._helpers(instance), states
            )
            self._outlooks |= found
            self._chosen |= found

    def propose(self) -> Proposal | None:
        """A proof that fits the whole sample; None if none is found."""
        whole = Sample(self._spec, self._clause, self._outlooks)
        with suppress(*UNMEASURABLE):
            for _ in range(_MAX_ROUNDS):
                if (sets := self._select_sets()) is None:
                    break
                covered, after = moves_around(whole, self._condition)
                changes = self._measure_ranking(whole, sets)
                if changes is None:
                    continue
                if not (faults := covered & ~after & whole.steps or find_faults(whole, covered, changes)):
                    smaller = reduce(or_, (each.shrinks for each in changes), whole.arriving)
                    return self._write_proposal(sets, whole.find_helpers(covered, smaller))
                points = list(dict.fromkeys(point for point in whole.points_of(faults) if point in self._outlooks))
                self._chosen |= {point: self._outlooks[point] for point in _spread(points)}
        return None

    def _select_sets(self) -> list[Candidate] | None:
        """A ranking for the chosen points, under a new condition."""
        part = Sample(self._spec, self._clause, self._chosen)
        table = self._measure_candidates(part)
        self._condition = find_condition(part, self._premise, table, self._is_readable)
        return search_ranking(part, moves_around(part, self._condition)[0], table, self._is_usable, self._tick)

    def _measure_ranking(self, whole: Sample, sets: Sequence[Candidate]) -> list[Change] | None:
        """How the sets change. None if one is undefined somewhere; all points are then chosen, which rules it out."""
        try:
            return [change_of(whole.measure(each.binders, each.condition)) for each in sets]
        except UNMEASURABLE:
            self._chosen = dict(self._outlooks)
            return None

    def _write_proposal(self, sets: Sequence[Candidate], helpers: Iterable[int]) -> Proposal | None:
        if not all(self._is_readable(Candidate((), each)) for each in (self._clause.goal, self._condition)):
            return None
        condition = None if self._condition == self._premise else self._condition
        lines = self._writer.lines(sets, condition, compared_keys(self._vocabulary))
        names = frozenset(self._fair.actions[number].qualified for number in helpers)
        return Proposal(tuple(lines), names, self._guesses)

    def _measure_candidates(self, sample: Sample) -> dict[Candidate, Members]:
        """The candidates that are defined in the sample, and for each set the condition that it is empty, or not."""
        table: dict[Candidate, Members] = {}
        for each in self._candidates:
            self._tick()
            with suppress(*UNMEASURABLE):
                table[each] = sample.measure(each.binders, each.condition)
        for each, members in [*table.items()]:
            if len(each.binders) == 1 and not each.is_number:
                before = after = 0
                for old, new in members.values():
                    before, after = before | old, after | new
                exists = build.quantified("exists", each.binders, each.condition)
                table[Candidate((), exists)] = {(): (before, after)}
                table[Candidate((), build.not_(exists))] = {(): (sample.all ^ before, sample.all ^ after)}
        return dict(sorted(table.items(), key=lambda item: item[0].cost))

    def _is_usable(self, candidate: Candidate) -> bool:
        """Whether a proof may have the set: it is finite for all sizes, and has a text."""
        return (
            all(self._finiteness.can_be_bounded(binder.type) for binder in candidate.binders)
            and not any(
                unbounded_types_in(binder.type, self._spec) and binder.domain is None for binder in candidate.binders
            )
            and not self._finiteness.unbounded_binders(candidate.binders, candidate.condition)
            and self._is_readable(candidate)
        )

    def _check_text(self, candidate: Candidate) -> bool:
        try:
            self._read(self._writer.closed_text(candidate), ty.Bool())
        except TypeError, SpecError:
            return False
        return True


def _spread(points: list[Point]) -> Iterator[Point]:
    """Some pairs of neighbours from all parts of a list."""
    for start in range(0, len(points), max(2, 2 * len(points) // _ADDED_POINTS)):
        yield from points[start : start + 2]


def _with_small_numbers(spec: ir.Spec, decl: ir.InstanceDecl) -> Iterator[ir.InstanceDecl]:
    """For a module, an instance whose sample can reach the end of its runs. A configuration is often too large."""
    small = tuple(
        (name, replace(x, value=min(x.value, _SMALL_NUMBER)) if isinstance(x, ir.Const) and x.type == ty.Int() else x)
        for name, x in decl.constants
    )
    if spec.source.is_for_proof and small != decl.constants:
        yield replace(decl, constants=small)


def _sampled_instances(spec: ir.Spec, liveness: ir.Liveness) -> list[ir.InstanceDecl]:
    """An instance of the spec, and a larger one, in which fewer sets shrink by accident."""
    checking = [decl for decl in spec.instances if decl.only is None or liveness.name in decl.only]
    counters = {order.name for order in spec.orders} - node_orders(spec)

    def larger(name: str, size: int) -> int:
        return size if name in spec.fixed_sizes else size + 3 if name in counters else max(size, 3)

    return [
        each
        for decl in (checking or spec.instances)[:1]
        for each in (
            *_with_small_numbers(spec, decl),
            decl,
            replace(
                decl,
                sizes=tuple((name, larger(name, size)) for name, size in decl.sizes),
                limits=tuple((name, limit + 2) for name, limit in decl.limits),
            ),
        )
    ]
