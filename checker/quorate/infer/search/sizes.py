"""The sizes of the finite scopes in which a search works."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import combinations, islice, starmap

from quorate.infer.clauses.instances import stores_integers
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.sizes import size_constants
from quorate.language.analyses.unbounded_orders import node_types
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Sort, instance_sorts
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.finite_scope import (
    COUNTED_SIZES,
    FiniteCheck,
    add_integers_to_scope,
    are_facts_contradictory,
    uniform_scope,
)
from quorate.prove.solver.grounding import FiniteScope, estimate_ground_size
from quorate.prove.solver.slots import with_slots
from quorate.verdict import InductionFailure
from quorate.verdict.values import BagValue, MapValue, RecordValue, SeqValue, SetValue

_MAX_INSTANCES = 1_000_000  # instances of subformulas in a further scope; more would slow down each later query
_LONGEST_QUEUE = 2  # messages of one kind; a clause compares at most two
_RECORD_SLOTS = 3  # for each kind of records in a set, until a counterexample of the prover has more
_MAX_ELEMENTS = 16  # of a sort that the assumptions make large
_TRIES = 16  # sets of sorts that the assumptions may limit to one element
_NUMBERS = [size + 1 for size in COUNTED_SIZES]  # the last integers of larger scopes


class ScopeSizes:
    """The scopes of a plan. Orders and sorts grow separately at first, since both together are often too hard."""

    def __init__(self, plan: ProofPlan) -> None:
        self.plan = plan
        single = _singleton_sorts(plan)
        self.single, self.least_sizes = single or {}, _least_sizes(plan) if single is None else {}
        self.least_number = _least_number(plan)

    def first_scopes(self) -> list[FiniteScope]:
        return [self._scope(2, 3), self._scope(3, 2)]

    def larger_scopes(self, formulas: Sequence[Term]) -> Iterator[FiniteScope]:
        """Larger scopes, except those in which the formulas become too large."""
        return self._cheap_scopes(formulas, (3, 3), (2, 4), (4, 2))

    def largest_scope(self, formulas: Sequence[Term]) -> FiniteScope | None:
        """One scope for formulas that are expected to be satisfiable, which is easier to decide."""
        return next(self._cheap_scopes(formulas, (4, 3), (3, 3)), None)

    def _cheap_scopes(self, formulas: Sequence[Term], *sizes: tuple[int, int]) -> Iterator[FiniteScope]:
        scopes = starmap(self._scope, sizes)
        return (
            each
            for each in scopes
            if sum(estimate_ground_size(formula, each) for formula in formulas) <= _MAX_INSTANCES
        )

    def scope_for_failure(self, failure: InductionFailure) -> FiniteScope:
        """The scope with the sizes and the integers of a counterexample."""
        spec, two, sizes = self.plan.spec, uniform_scope(self.plan, 2), dict(failure.sizes)
        own: dict[Sort, int] = {sort: int(sizes.get(sort.name, 1)) for sort in instance_sorts(spec)}
        found = uniform_scope(self.plan, 2 + max((size - two.sizes[sort] for sort, size in own.items()), default=0))
        names = size_constants(spec)
        numbers = (x for name, x in failure.trace.constants if name in names and isinstance(x, int))
        found = _with_integers_up_to(self.plan, replace(found, sizes={**found.sizes, **own}), max(numbers, default=0))
        trace = failure.trace
        values = (trace.constants, trace.states[:1], *(step.arguments for step in trace.steps))
        sets = (value for value in trace.states[0] if isinstance(value, SetValue))
        largest = max((len(each.items) for each in sets), default=0)
        return _with_record_slots(add_integers_to_scope(found, _integers_in(values)), spec, max(_RECORD_SLOTS, largest))

    def _scope(self, sorts: int, orders: int) -> FiniteScope:
        spec, found = self.plan.spec, uniform_scope(self.plan, sorts)
        longer = uniform_scope(self.plan, orders).sizes
        ordered: dict[Sort, int] = {sort: size for sort, size in longer.items() if isinstance(sort, ty.Order)}
        nodes = ordered.keys() & node_types(spec)
        if not spec.sorts and nodes < ordered.keys():  # ordered nodes then take the place of the sorts
            ordered |= dict.fromkeys(nodes, sorts)
        integers = range(_LONGEST_QUEUE + 1) if _counts_only_in_queues(spec) else found.integers
        large = {sort: max(size, sorts) for sort, size in self.least_sizes.items()}
        found = replace(found, sizes={**found.sizes, **ordered, **self.single, **large}, integers=integers)
        return _with_record_slots(_with_integers_up_to(self.plan, found, self.least_number), spec, _RECORD_SLOTS)


def _with_record_slots(small: FiniteScope, spec: ir.Spec, count: int) -> FiniteScope:
    """Return the scope with slots also for large sets of records, in which modules of TLA+ keep their messages."""
    sets = [v.name for v in spec.variables if isinstance(v.type, ty.Set) and isinstance(v.type.item, ty.Record)]
    return replace(small, slots={**with_slots(small, spec).slots, **dict.fromkeys(sets, count)}) if sets else small


def _integers_in(value: object) -> Iterator[int]:
    """The integers in the values of a trace. A map lists all its keys, so these do not count."""
    match value:
        case int():
            yield int(value)
        case MapValue(entries):
            yield from _integers_in(tuple(entry for _, entry in entries))
        case tuple(parts) | RecordValue(fields=parts) | SetValue(parts) | BagValue(parts) | SeqValue(parts):
            for part in parts:
                yield from _integers_in(part)


def _with_integers_up_to(plan: ProofPlan, small: FiniteScope, number: int) -> FiniteScope:
    """The scope with all integers up to a number. One that leaves some out would miscount the sets of `1..N`."""
    is_missing = number in _NUMBERS and not set(small.integers).issuperset(range(number + 1))
    return replace(uniform_scope(plan, number - 1), sizes=small.sizes) if is_missing else small


def _least_number(plan: ProofPlan) -> int:
    """The least bound on the numbers that are sizes which the assumptions allow; 0 if it is small or unknown."""
    numbers = [x for name in sorted(size_constants(plan.spec)) if isinstance(x := plan.evaluator.constants[name], Term)]
    if not numbers:
        return 0
    with closing(
        FiniteCheck(_with_integers_up_to(plan, uniform_scope(plan, 2), _NUMBERS[-1]), 1.0, grounding=1.0)
    ) as check:
        for bound in (_NUMBERS[0] - 1, *_NUMBERS):
            small = Assumption("small", t.and_(*(t.le(x, t.integer(bound)) for x in numbers)))
            if not are_facts_contradictory(check, (*plan.axioms, small)):
                return bound if bound in _NUMBERS else 0
    return 0


def _counts_only_in_queues(spec: ir.Spec) -> bool:
    has_numbers = any(isinstance(x, ty.Int | ty.Range) for c in spec.constants for x in ty.types_in(c.type, spec))
    return any(v.kind == "channels" for v in spec.variables) and not has_numbers and not stores_integers(spec)


def _singleton_sorts(plan: ProofPlan) -> dict[Sort, int] | None:
    """The sorts that must have one element. With two, the assumptions would make each goal true.

    None if they do so with one, too.
    """
    if not any(p.kind == "assume" for p in plan.spec.properties):
        return {}
    sorts = [ty.Sort(each.name) for each in plan.spec.sorts]
    for chosen in islice((each for n in range(len(sorts) + 1) for each in combinations(sorts, n)), _TRIES):
        sizes: dict[Sort, int] = dict.fromkeys(chosen, 1)
        if _may_have_sizes(plan, sizes):
            return sizes
    return None


def _least_sizes(plan: ProofPlan) -> dict[Sort, int]:
    """The sorts that must have more than two elements, with their least sizes up to those of the first instance."""
    declared = dict(plan.spec.instances[0].sizes) if plan.spec.instances else {}
    sizes: dict[Sort, int] = {ty.Sort(x.name): declared[x.name] for x in plan.spec.sorts if x.name in declared}
    if max(sizes.values(), default=0) > _MAX_ELEMENTS or not _may_have_sizes(plan, sizes):
        return {}
    for sort, size in sizes.items():
        sizes[sort] = next((less for less in range(2, size) if _may_have_sizes(plan, {**sizes, sort: less})), size)
    return {sort: size for sort, size in sizes.items() if size > 2}


def _may_have_sizes(plan: ProofPlan, sizes: Mapping[Sort, int]) -> bool:
    """Whether the assumptions allow these sizes, with two elements of each other sort."""
    two = uniform_scope(plan, 2)
    with closing(FiniteCheck(replace(two, sizes={**two.sizes, **sizes}), 1.0)) as check:
        return not are_facts_contradictory(check, plan.axioms)
