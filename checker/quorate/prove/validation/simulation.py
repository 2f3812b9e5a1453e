"""The test that the spec of a proof, whose network is a set of messages, simulates the spec as it is declared.

What the interpreter does in a declared state, it must do in each image of it. The states are random and need not be
reachable. Even a step that changes nothing in the image must exist there, because step properties are about it.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import cycle, islice
from random import Random

from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, FailedStep, State
from quorate.language import ir
from quorate.prove.planning.known_start import counts_copies, is_start_known, is_step_known
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.images import ImageRelation
from quorate.prove.validation.reference import Choices, ReferenceInterpreter, has_same_name_and_type
from quorate.prove.validation.rules import mismatch_error
from quorate.prove.validation.samples import NoValue, Sampler
from quorate.support.work import Meter, TooCostly

type _Pair = tuple[State, State]  # a declared state and an image of it
type _Clause = tuple[ir.Property, ir.Expr, ir.Expr]  # as it is declared, and in the proof

_BASE_WORK, _WORK_PER_PART = 80_000, 2_000  # units of work, and more for each action and property
_WORK_PER_TEST, _INSTANCE_COST = 8_000, 100  # the most units for a comparison, and the least for an instance
_STATES_PER_INSTANCE, _PARTS_PER_INSTANCE, _STEPS_PER_ACTION = (
    20,
    4,
    3,
)  # in one instance: states, and actions and clauses; steps of an action in a state


def validate_network(declared: ir.Spec, proof: ir.Spec, seed: int = 0, work: int | None = None) -> int:
    """Compare the two elaborations of a spec, and return the number of steps that agree. Raises FalseProof."""
    meter = Meter(work or _BASE_WORK + _WORK_PER_PART * (len(declared.actions) + len(declared.properties)))
    sampler, steps, has_start = Sampler(proof, Random(seed), meter), 0, is_start_known(proof)
    left_out = {action.qualified for action in proof.actions if not is_step_known(proof, action)}
    actions = _cycle_in_batches([i for i, a in enumerate(declared.actions) if a.qualified not in left_out], sampler.rng)
    clauses = _cycle_in_batches([*_comparable_clauses(declared, proof)], sampler.rng)
    while meter.left > _INSTANCE_COST:
        meter.spend(_INSTANCE_COST)
        with suppress(TooCostly, NoValue, RecursionError):
            if instance := sampler.random_instance(sampler.random_sizes()):
                for count in _Simulation(declared, instance, sampler, next(clauses)).run(next(actions), has_start):
                    steps += count
    return steps


def _cycle_in_batches[T](parts: Sequence[T], rng: Random) -> Iterator[list[T]]:
    """A few parts for each instance, because each has to be compiled for it."""
    cycling = cycle(rng.sample(parts, len(parts)))
    while True:
        yield [*islice(cycling, min(_PARTS_PER_INSTANCE, len(parts)))]


def _comparable_clauses(declared: ir.Spec, proof: ir.Spec) -> Iterator[_Clause]:
    """The clauses that a proof can claim. Those that read a bag or a queue have no value there."""
    theirs = {p.name: p.clauses for p in proof.provable_claims if isinstance(p, ir.Property)}
    for p in declared.properties:
        if p.name in theirs and not counts_copies(proof, theirs[p.name]):
            yield from ((p, *both) for both in zip(p.clauses, theirs[p.name], strict=True))


class _Simulation:
    """The comparisons in one instance."""

    def __init__(self, declared: ir.Spec, instance: Instance, sampler: Sampler, clauses: list[_Clause]) -> None:
        self.sampler, self.meter, self.clauses = sampler, sampler.meter, clauses
        valuation = replace(instance.valuations[0], domains=replace(instance.valuations[0].domains, spec=declared))
        self.declared = ReferenceInterpreter(replace(instance, spec=declared, valuations=(valuation,)), sampler)
        self.proof, self.images = ReferenceInterpreter(instance, sampler), ImageRelation(valuation.domains, sampler)
        self.numbers = {action.qualified: i for i, action in enumerate(instance.spec.actions)}

    def run(self, actions: list[int], has_start: bool) -> Iterator[int]:
        """Compare random states and some of their successors. Yields the number of steps from each."""
        rng, after = self.sampler.rng, list[_Pair]()
        for done in range(_STATES_PER_INSTANCE):
            if after and rng.random() < 0.25:
                pair = rng.choice(after)
            else:
                image = self.sampler.random_state(self.proof.domains)
                pair = self.images.random_preimage(image), image
            if has_start and done % 8 == 0:
                with self.meter.limit_work(_WORK_PER_TEST):
                    pair = self.compare_initial_states(*pair)
            self.compare_properties(pair)
            after = []
            for action in actions:
                with self.meter.limit_work(_WORK_PER_TEST):
                    for step in islice(self.declared.random_steps(action, pair[0]), _STEPS_PER_ACTION):
                        after += self.match_step(*pair, step)
            if after:
                self.compare_properties(rng.choice(after), pair)
            yield len(after)

    def compare_initial_states(self, state: State, image: State) -> _Pair:
        """Compare the states with their initial values. Returns these if they are initial, and else the arguments."""
        ours, theirs = _to_initial_state(self.declared, state), _to_initial_state(self.proof, image)
        if isinstance(theirs, EvaluationError) or ours is None:
            return state, image
        if isinstance(ours, EvaluationError):
            raise self._mismatch_error(f"an initial state is undefined ({ours.message}), but not in the proof", state)
        if theirs is None or not self.images.is_image(ours, theirs):
            raise self._mismatch_error("an initial state is missing in the proof", ours)
        return ours, theirs

    def match_step(self, state: State, image: State, step: EnabledStep | FailedStep) -> list[_Pair]:
        """Find the step in the proof. Returns the states after it, if it is defined."""
        name = self.declared.spec.actions[step.action].qualified
        others = self.proof.random_steps(self.numbers[name], image, step.choices) if name in self.numbers else ()
        for other in (each for each in others if _do_choices_agree(step.choices, each.choices)):
            if isinstance(step, FailedStep) and isinstance(other, FailedStep):
                return []
            if (
                isinstance(step, EnabledStep)
                and isinstance(other, EnabledStep)
                and self.images.is_image(step.state, other.state)
            ):
                return [(step.state, other.state)]
        what = "is missing" if isinstance(step, EnabledStep) else f"is undefined ({step.error.message}), but not"
        raise self._mismatch_error(f"a step of `{name}` {what} in the proof", state, step.choices)

    def compare_properties(self, now: _Pair, old: _Pair | tuple[None, None] = (None, None)) -> None:
        """Compare the clauses about a state, or those about the step from `old`."""
        for p, ours, theirs in self.clauses:
            if (p.kind == "step") == (old[0] is not None):
                with self.meter.limit_work(_WORK_PER_TEST):
                    is_claimed = self.proof.clause_truth(theirs, now[1], old=old[1])
                    if is_claimed and not self.declared.clause_truth(ours, now[0], old=old[0]):
                        raise self._mismatch_error(f"`{p.name}` is true only in the proof", old[0] or now[0])

    def _mismatch_error(self, what: str, state: State, choices: Choices = ()) -> FalseProof:
        return mismatch_error(
            what, self.declared, state, choices, "the network of the proof differs from the declared one"
        )


def _do_choices_agree(ours: Choices, theirs: Choices) -> bool:
    """Whether two steps make the same choices. Each may have some that only its network needs."""
    alike = ((value, [other for b, other in theirs if has_same_name_and_type(b, binder)]) for binder, value in ours)
    return all(value in others for value, others in alike if others)


def _to_initial_state(reference: ReferenceInterpreter, state: State) -> State | EvaluationError | None:
    """The state with the initial values and messages, or None if it violates `initially`.

    Initial messages that depend on the state are given by an equation, which few random states would satisfy.
    """
    spec = reference.spec
    unknown = {v.name: i for i, v in enumerate(spec.variables) if v.holds_messages and v.initial is None}
    try:
        values: list[Value] = [*reference.with_initial_values(state)]
        for formula in spec.initially:
            match formula:
                case ir.Binary("==", ir.Read(name), messages) if name in unknown:
                    values[unknown[name]] = reference.value(messages, tuple(values))
        state = tuple(values)
        is_initial = all(reference.value(formula, state) for formula in spec.initially)
    except EvaluationError as error:
        return error
    in_range = all(reference.domains.contains_value(spec.variables[i].type, state[i]) for i in unknown.values())
    return state if is_initial and in_range else None
