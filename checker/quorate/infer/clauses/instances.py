"""The small instances whose states test the clauses. Most are chosen by rule.

A clause can be true in an instance only because it lacks elements, or because its quorums are majorities. So instances
differ in their sizes, one has a quorum with a single member, and in others the kinds of quorums differ. One comes from
the spec, whose author may know constants and quorums that make the protocol work.
"""

import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from itertools import chain, combinations, islice, product

from quorate.infer.clauses.assumed_quorums import find_assumed_quorums
from quorate.infer.clauses.blocks import MAX_ELEMENTS, LoadedCircuit
from quorate.infer.clauses.families import sparse_families
from quorate.infer.clauses.tables import NoTableFormError
from quorate.infer.clauses.valuations import random_valuations
from quorate.interpret.instance import Instance, Valuation, default_instance, instantiate
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import is_node_or_counted_order
from quorate.language.analyses.unbounded_types import bound_offsets
from quorate.language.passes.claims import without_liveness, without_safety
from quorate.language.traverse import walk_parts
from quorate.source import SpecError
from quorate.support.frozen import frozen

MAX_VALUATIONS = 128
"""The choices of constants in one instance. More refute more false clauses, but leave fewer sampled states for each."""
MAX_CHOICES = 8
"""The choices of numeric constants, and of quorums, that are tried for one size. Each try makes an instance."""
MAX_NUMBERS = 64
"""The choices of numbers that the spec does not give, which are tried until one satisfies the assumptions."""
LARGE_NUMBER = 20
"""Larger constants are scaled down, so that random walks reach the bounds that depend on them."""

type _Family = tuple[tuple[int, ...], ...]


@frozen
class Proportions:
    """The sizes of an instance."""

    nodes: int
    """The size of each type of nodes."""
    sorts: int
    """The size of each other sort."""
    orders: int
    """The size of each other order."""
    lopsided: bool = False
    """Whether one quorum has a single member, if the assumptions allow it."""
    sparse: bool = False
    """Whether several kinds of quorums differ as much as the assumptions allow."""


PROPORTIONS = (
    Proportions(3, 3, 5, sparse=True),
    Proportions(4, 3, 4, lopsided=True),
    Proportions(4, 4, 4, sparse=True),
    Proportions(2, 2, 6),
    Proportions(1, 1, 3),
)
PROPORTIONS_OF_PROCESSES = (Proportions(2, 1, 5), Proportions(3, 3, 5, sparse=True), Proportions(1, 2, 4))
"""A race needs many steps of two threads on one object. Walks seldom find these among more threads and objects."""


def small_instances(circuit: LoadedCircuit, rng: random.Random) -> Iterator[Instance]:
    """Different instances without limits, the most useful first. Their spec has no properties but the assumptions."""
    spec = circuit.tables.spec
    bare = replace(without_safety(without_liveness(spec)), proofs=(), step_proofs=())

    @cache
    def made(decl: ir.InstanceDecl) -> Instance | None:
        with suppress(SpecError):
            return _with_random_valuations(circuit, bare, decl, rng) or _with_listed_valuations(bare, decl, rng)
        return None

    def by_rule(proportions: Proportions) -> Instance | None:
        found = _closest_instance(spec, proportions, made)
        if found is not None and stores_integers(spec):
            found = next(filter(None, map(made, _with_random_numbers(spec, found.decl, rng))), found)
        if found is None or not proportions.sparse or len(spec.quorums) < 2:
            return found
        return made(replace(found.decl, quorums=sparse_families(found, rng))) or found

    own = (each for each in _declared_instances(spec) if each.constants or (each.quorums and len(spec.quorums) > 1))
    if stores_integers(spec):
        own = (x for each in own for x in (_with_random_numbers(spec, each, rng) if _overflows(each) else [each]))
    seen = set()
    wanted = PROPORTIONS_OF_PROCESSES if spec.processes else PROPORTIONS
    for instance in chain(map(by_rule, wanted), islice(filter(None, map(made, own)), 1)):
        if instance is not None and instance not in seen:
            seen.add(instance)
            yield instance


def stores_integers(spec: ir.Spec) -> bool:
    return any(isinstance(t, ty.Int | ty.Range) for v in spec.variables for t in ty.types_in(v.type, spec))


def _overflows(decl: ir.InstanceDecl) -> bool:
    """Whether a constant is too large for a block, in which true clauses would then seem false."""
    return any(isinstance(x, ir.Const) and x.value >= MAX_ELEMENTS for _, x in decl.constants)


def _with_random_numbers(spec: ir.Spec, decl: ir.InstanceDecl, rng: random.Random) -> Iterator[ir.InstanceDecl]:
    """The instance with other small numbers. With fixed numbers, many sums of constants would be equal."""
    given = {name: x for name, x in decl.constants if isinstance(x, ir.Const) and x.type == ty.Int() and x.value > 0}
    least = dict.fromkeys(given, 0) | (bounds := bound_offsets(spec))
    values = {name: max(0, x.value - least[name]) for name, x in given.items()}
    unit = max(1, min(values.values()) // 2) if max(values.values(), default=0) > LARGE_NUMBER else 1
    tops = {name: 2 + min(value // unit, LARGE_NUMBER) for name, value in values.items()}
    for _ in range(MAX_NUMBERS):
        drawn = {name: rng.randint(top // 3, top) for name, top in tops.items()}
        headroom = min(2 * sum(n for name, n in drawn.items() if name not in bounds), LARGE_NUMBER)  # as for two leases
        numbers = {name: least[name] + number + headroom * (name in bounds) for name, number in drawn.items()}
        ends = [name for name in bounds if name in given]
        if ends and spec.source.is_for_proof:  # such a spec assumes that its bounds are equal
            numbers |= dict.fromkeys(ends, numbers[ends[0]])
        new = {name: replace(given[name], value=number) for name, number in numbers.items()}
        yield replace(decl, constants=tuple((name, new.get(name, value)) for name, value in decl.constants))


def _closest_instance(
    spec: ir.Spec, proportions: Proportions, made: Callable[[ir.InstanceDecl], Instance | None]
) -> Instance | None:
    """The instance with these proportions, or else one that the assumptions allow, enlarged sort by sort."""

    def with_sizes(sizes: Mapping[str, int]) -> Instance | None:
        return next(filter(None, map(made, _declarations(spec, {**sizes, **spec.fixed_sizes}, proportions))), None)

    wanted = dict(_sizes(spec, proportions))
    plain = map(with_sizes, (wanted, dict.fromkeys(wanted, 2), dict.fromkeys(wanted, 1)))
    found = next(filter(None, chain(plain, map(made, _declared_instances(spec)))), None)
    for name, size in wanted.items():
        if found is not None:
            sizes = {each: dict(found.decl.sizes)[each] for each in wanted}
            larger = (with_sizes(sizes | {name: more}) for more in range(size, sizes[name], -1))
            found = next(filter(None, larger), found)
    return found


def _declared_instances(spec: ir.Spec) -> Iterator[ir.InstanceDecl]:
    """The instances of the spec without their limits."""
    empty = default_instance(spec)
    return (replace(empty, sizes=d.sizes, quorums=d.quorums, constants=d.constants) for d in spec.instances)


def _with_random_valuations(
    circuit: LoadedCircuit, spec: ir.Spec, decl: ir.InstanceDecl, rng: random.Random
) -> Instance | None:
    """The instance with random valuations, if these can be found."""
    types = [part for constant in spec.constants for part in ty.types_in(constant.type, spec)]
    if not types or decl.constants or any(isinstance(each, ty.Int | ty.Range) for each in types):
        return None
    if any(
        isinstance(e, ir.Read | ir.Call) for r in walk_parts(spec) if isinstance(r, ty.Range) for e in walk_parts(r)
    ):
        return None
    empty = instantiate(replace(spec, constants=(), properties=()), decl)
    try:
        found = {tuple(each.values()): each for each in islice(random_valuations(circuit, empty, rng), MAX_VALUATIONS)}
    except NoTableFormError:
        return None
    domains = replace(empty.valuations[0].domains, spec=spec)
    valuations = tuple(Valuation(constants, domains) for constants in found.values())
    return Instance(spec, decl, valuations, frozenset(each.name for each in spec.constants)) if valuations else None


def _with_listed_valuations(spec: ir.Spec, decl: ir.InstanceDecl, rng: random.Random) -> Instance:
    """The instance with some of all its valuations. They must have the same ranges to be compiled."""
    instance = instantiate(spec, decl)
    valuations = [
        valuation for valuation in instance.valuations if valuation.domains is instance.valuations[-1].domains
    ]
    return replace(instance, valuations=tuple(rng.sample(valuations, min(len(valuations), MAX_VALUATIONS))))


def _declarations(spec: ir.Spec, sizes: Mapping[str, int], proportions: Proportions) -> Iterator[ir.InstanceDecl]:
    """Instances of these sizes. Numeric constants get values from the spec, first those near the number of nodes."""
    numeric = {c.name for c in spec.constants if any(isinstance(t, ty.Int) for t in ty.types_in(c.type, spec))}
    given = dict.fromkeys(tuple(each for each in decl.constants if each[0] in numeric) for decl in spec.instances)

    def distance(constants: Iterable[tuple[str, object]]) -> int:
        return abs(max((v.value for _, v in constants if isinstance(v, ir.Const)), default=0) - proportions.nodes)

    assumed = find_assumed_quorums(spec)
    names = [c.name for c in spec.constants if c.type == ty.Int()]
    least = dict.fromkeys(names, 0) | bound_offsets(spec)
    numbers = product(*([ir.Const(least[x] + n, type=ty.Int(), span=spec.span) for n in (3, 1, 9)] for x in names))
    guesses = (tuple(zip(names, each, strict=True)) for each in islice(numbers, MAX_NUMBERS))
    for constants in sorted(given, key=distance)[:MAX_CHOICES] or guesses:
        for families in _quorum_choices(_members_of_quorums(spec), sizes, proportions.lopsided):
            quorums = tuple(
                (each.name, ir.Listed(family)) for each, family in zip(spec.quorums, families, strict=False)
            )
            pairs = zip(assumed, families[len(quorums) :], strict=True)
            values = (*constants, *((each.constant.name, each.literal(family)) for each, family in pairs))
            yield replace(default_instance(spec), sizes=tuple(sizes.items()), quorums=quorums, constants=values)


def _sizes(spec: ir.Spec, proportions: Proportions) -> Iterator[tuple[str, int]]:
    nodes = [role.type for role in spec.roles] + _members_of_quorums(spec)
    nodes += [action.parameters[0].type for action in spec.actions if action.parameters and not spec.roles]
    nodes += [parameter.type for process in spec.processes for parameter in process.parameters]
    for sort in (each for each in spec.sorts if not each.single):
        yield sort.name, proportions.nodes if ty.Sort(sort.name) in nodes else proportions.sorts
    for order in spec.orders:
        yield order.name, proportions.nodes if is_node_or_counted_order(spec, order.name) else proportions.orders


def _members_of_quorums(spec: ir.Spec) -> list[ty.Type]:
    """Return the type of the members for each kind of quorums, first for the declared kinds."""
    return [*(each.of for each in spec.quorums), *(each.of for each in find_assumed_quorums(spec))]


def _quorum_choices(kinds: Sequence[ty.Type], sizes: Mapping[str, int], lopsided: bool) -> Iterator[list[_Family]]:
    """Choices of a family for each kind: the majorities, and larger sets for assumptions that these do not satisfy."""
    nodes = [sizes[ty.show(kind)] for kind in kinds]
    if lopsided:
        yield [((0,), (0, 1)) for _ in kinds]
    for members in sorted(product(*(range(n // 2 + 1, n + 1) for n in nodes)), key=sum)[:MAX_CHOICES]:
        yield [tuple(combinations(range(n), k)) for n, k in zip(nodes, members, strict=True)]
