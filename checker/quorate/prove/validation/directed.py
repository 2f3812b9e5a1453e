"""States from the solver, for paths that no random state takes. The interpreter decides what happens there."""

from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import replace

from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.prove.logic import terms as t
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import instance_sorts
from quorate.prove.logic.terms import Name, Term
from quorate.prove.logic.values import NotInLogic
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.planning.quorums import compared_quorums, quorum_extensionality_axiom
from quorate.prove.solver import budget
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, FiniteUnknown, uniform_scope
from quorate.prove.solver.grounding import FiniteScope, Grounder
from quorate.prove.validation.reference import Choices
from quorate.prove.validation.samples import MAX_ELEMENTS, Sampler
from quorate.prove.validation.situations import Situation
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.support.work import PER_SECOND, Meter

_MAX_SECONDS = 0.5  # of the solver's work for one query
_QUERY_COST, _CLAUSE_COST = 1_500, 8  # units of work to ask, and to send a clause
_COUNTED_SORT_SIZES = (7, 11)  # elements, if the spec compares sizes


@frozen
class SeedState:
    """A state of an instance, with values for the choices of a step."""

    instance: Instance
    state: State
    choices: Choices


def find_seed_states(
    plan: ProofPlan, sampler: Sampler, situations: Sequence[Situation]
) -> Generator[tuple[Situation, SeedState]]:
    """States that satisfy the guards or initial conditions of the situations without tests, in growing scopes."""
    meter, signature = sampler.meter, plan.evaluator.signature
    # Some obligations assume that quorums with the same members are equal, so an instance must not repeat one.
    distinct = tuple(
        quorum_extensionality_axiom(family, signature) for family in compared_quorums(plan.spec, plan.spec)
    )
    plan = replace(plan, axioms=(*plan.axioms, *distinct))
    for each in _growing_scopes(plan, sampler.uses_sizes):
        with closing(FiniteCheck(each, min(_MAX_SECONDS, meter.left / 4 / PER_SECOND))) as check:
            check.grounder.circuit.meter = meter
            for situation in (s for s in situations if not s.tests):
                seed = None
                meter.spend(_QUERY_COST)
                with meter.limit_work(meter.left // 3, is_test=False):
                    seed = _solve_for_seed(plan, sampler, check, situation)
                if seed is not None:
                    yield situation, seed


def _solve_for_seed(plan: ProofPlan, sampler: Sampler, check: FiniteCheck, situation: Situation) -> SeedState | None:
    step, clauses, before = situation.transition, check.sent_clause_count, check.spent
    guards = plan.initial if step is None else (*step.guards, *step.conditions)
    check.ground_facts(facts := (*plan.axioms, *plan.ranges, *guards))  # `decide` would hide TooCostly
    model = check.decide(facts, t.FALSE, smallest=False)
    steps = check.steps if isinstance(model, FiniteUnknown) else check.spent - before if before else 0
    solving = max(0, steps) * PER_SECOND // budget.STEPS_PER_SECOND
    sampler.meter.record_spent(solving + _CLAUSE_COST * max(0, check.sent_clause_count - clauses))
    if not isinstance(model, FiniteModel):
        return None
    structure = _MeteredStructure(model, check.grounder, sampler.meter)
    return _decode_seed(plan, sampler, Decoder(plan.spec, plan.evaluator, structure), situation)


class _MeteredStructure(FiniteStructure):
    """Counts the work of decoding."""

    def __init__(self, model: FiniteModel, grounder: Grounder, meter: Meter) -> None:
        self.meter = meter
        super().__init__(model, grounder)

    def value(self, x: Term, env: Mapping[Name, int]) -> int:
        self.meter.spend(1)
        return super().value(x, env)


def _growing_scopes(plan: ProofPlan, counts: bool) -> Iterator[FiniteScope]:
    """Scopes of one and two elements, and then with more elements of one sort at a time. The last has three of all."""
    yield from (uniform_scope(plan, 1), two := uniform_scope(plan, 2))
    for size in (3, MAX_ELEMENTS, *(_COUNTED_SORT_SIZES if counts else ())):
        for sort in instance_sorts(plan.spec):
            if size > two.sizes[sort] and sort not in plan.vocabulary.enums:
                yield replace(two, sizes={**two.sizes, sort: size})
    yield uniform_scope(plan, 3)


def _decode_seed(plan: ProofPlan, sampler: Sampler, decoder: Decoder, situation: Situation) -> SeedState | None:
    """The state and the choices in a structure. None if it does not represent a well-typed state."""
    try:
        instance = decoder.decode_instance()
        domains, constants = instance.valuations[0].domains, instance.valuations[0].constants
        if not sampler.is_small(domains):
            return None
        state, step = decoder.decode_state(instance, plan.state), situation.transition
        choices: Choices = ()
        if step is not None:
            choices = tuple((b, decoder.decode(domains, b.type, step.inside.locals[b.uid])) for b in situation.binders)
    except SpecError, NotInLogic, IndexError, KeyError, ValueError:
        return None
    values = [(v.type, value) for v, value in zip(plan.spec.variables, state, strict=False)]
    values += [(c.type, constants[c.name]) for c in plan.spec.constants]
    return SeedState(instance, state, choices) if all(domains.contains_value(*each) for each in values) else None
