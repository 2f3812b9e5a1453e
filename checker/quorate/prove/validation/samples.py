"""Random instances of a spec, and random states of them. The states are well typed, but need not be reachable."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from random import Random
from typing import assert_never

from quorate.interpret.closures import Eval
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.instance import Instance, Valuation, default_instance
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import sent_sets_covering, waiting_bags_covering
from quorate.language.traverse import walk_parts
from quorate.prove.logic.evaluate import counted_type
from quorate.source import SpecError
from quorate.support.work import Meter

MAX_ELEMENTS = 5

_SIZES = (1, 1, 2, 2, 2, 3, 3, 3, 4, MAX_ELEMENTS)
_MAX_KEYS = 2_000  # of a map
_MAX_SEQUENCE_LENGTH = 5  # sequence


class NoValue(Exception):
    """A type has no value in an instance, because a range is empty."""


class Sampler:
    """Draws instances, values and states. `integers` are small numbers, and the spec's literals with their neighbours.

    `types` are the sets, maps and sequences that the spec mentions. `uses_sizes`: it mentions a size.
    """

    def __init__(self, spec: ir.Spec, rng: Random, meter: Meter) -> None:
        self.spec, self.rng, self.meter = spec, rng, meter
        parts = [*walk_parts(replace(spec, instances=()))]
        literals = {int(e.value) for e in parts if isinstance(e, ir.Const) and isinstance(e.type, ty.Int | ty.Range)}
        self.integers = sorted({*range(-2, 8), *(n + near for n in literals for near in (-1, 0, 1))})
        self.types = [*dict.fromkeys(part for part in parts if isinstance(part, ty.Set | ty.Map | ty.Seq))]
        self.uses_sizes = any(isinstance(part, ir.SizeOf) or counted_type(part) for part in parts)
        self.unions = {each.name: ty.case_layouts(each) for each in spec.records if isinstance(each, ir.UnionDecl)}
        self._ranges = [*dict.fromkeys(part for part in parts if isinstance(part, ty.Range))]
        self._recorded = [
            (i, spec.variables.index(x)) for i, v in enumerate(spec.variables) for x in sent_sets_covering(spec, v)
        ]
        self._waiting = [
            (i, kind, spec.variables.index(bags))
            for i, v in enumerate(spec.variables)
            for kind, bags in waiting_bags_covering(spec, v).items()
        ]
        self._density = 2

    # --- instances

    def random_sizes(self) -> dict[str, int]:
        """From one to `MAX_ELEMENTS` elements for each sort and order."""
        chosen = {each.name: self.rng.choice(_SIZES) for each in (*self.spec.sorts, *self.spec.orders)}
        return chosen | self.spec.fixed_sizes

    def random_instance(self, sizes: Mapping[str, int]) -> Instance | None:
        """An instance with one valuation of random quorums and constants, or None if the attempt fails.

        The valuation need not satisfy `assume`: a translation must be right without it.
        """
        spec = self.spec
        self.meter.spend(50 + 20 * len(self._ranges))
        self._density = self.rng.choice((1, 2, 4, 8))
        families = {q.name: self._random_quorum_family(sizes[ty.show(q.of)]) for q in spec.quorums}
        for q in spec.quorums:
            for other in q.meets:
                families[q.name] = _extend_to_intersect(families[q.name], families[other])

        @cache
        def constant(name: str) -> Value:
            return self.random_value(domains, next(c.type for c in spec.constants if c.name == name))

        @cache
        def bounds(range_: ty.Range) -> tuple[int, int]:
            return evaluator.compile(range_.low)((), {}), evaluator.compile(range_.high)((), {})

        def read(name: str) -> Eval:
            return lambda s, e: constant(name)

        domains = Domains(spec, sizes, families, bounds)
        evaluator = Evaluator(domains, {c.name: read(c.name) for c in spec.constants})
        try:
            valuation = Valuation({c.name: constant(c.name) for c in spec.constants}, domains)
            for range_ in self._ranges:
                bounds(range_)
        except SpecError, NoValue, EvaluationError, CutOff:
            return None
        decl = replace(default_instance(spec), name="random", sizes=tuple(sizes.items()))
        return Instance(spec, decl, (valuation,), frozenset(valuation.constants)) if self.is_small(domains) else None

    def is_small(self, domains: Domains) -> bool:
        """Whether the keys of all maps can be listed."""
        return all(domains.size(each.key) <= _MAX_KEYS for each in self.types if isinstance(each, ty.Map))

    def _random_quorum_family(self, size: int) -> tuple[frozenset[int], ...]:
        """A few sets. Most families have only majorities."""
        least = self.rng.choice((1, size // 2 + 1, size // 2 + 1))
        counts = [self.rng.choice((least, self.rng.randint(least, size))) for _ in range(3)]
        return tuple(dict.fromkeys(frozenset(self.rng.sample(range(size), count)) for count in counts))

    # --- values

    def random_value(self, domains: Domains, type_: ty.Type) -> Value:
        """A value of the type. Raises NoValue."""
        self.meter.spend(3)
        rng = self.rng
        match type_:
            case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return int(rng.random() * domains.size(type_))
            case ty.Bool():
                return rng.random() < 0.5
            case ty.Int():
                return rng.choice(self.integers) if rng.random() < 0.5 else rng.randrange(3)
            case ty.Range():
                return self._random_integer(*domains.bounds(type_))
            case ty.Record(name) if name in self.unions:
                case = rng.randrange(len(self.unions[name]))
                return (case, *(item and self.random_value(domains, item) for item in self.unions[name][case]))
            case ty.Record() | ty.Message():
                return tuple([self.random_value(domains, field) for _, field in domains.fields(type_)])
            case ty.Option(item):
                return None if rng.random() < 0.35 else self.random_value(domains, item)
            case ty.Set(ty.Sort() | ty.Order() | ty.Enum() as item):
                size = domains.size(item)
                return frozenset(rng.sample(range(size), rng.randint(0, size)))
            case ty.Set(item):
                return frozenset([self.random_value(domains, item) for _ in range(rng.randint(0, self._density))])
            case ty.Bag(item):
                messages = sorted(self.random_value(domains, ty.Set(item)), key=domains.optional_sort_key(item))
                return tuple((message, rng.choice((1, 1, 2, 3))) for message in messages)
            case ty.Map(sender, ty.Map(receiver, ty.Queue(kinds))):
                senders, receivers = (domains.values(end, self.spec.span) for end in (sender, receiver))
                used = self._density / (1 + len(senders) * len(receivers))
                return tuple(
                    tuple(self._random_queue(domains, kinds, (a, b), used) for b in receivers) for a in senders
                )
            case ty.Map(key, item):
                return tuple([self.random_value(domains, item) for _ in range(domains.size(key))])
            case ty.Seq(_, item):
                length = self._random_integer(0, min(_MAX_SEQUENCE_LENGTH, domains.max_length(type_)))
                return tuple([self.random_value(domains, item) for _ in range(length)])
            case ty.Queue():
                raise TypeError("a queue needs a sender and a receiver")
            case _:
                assert_never(type_)

    def _random_queue(self, domains: Domains, kinds: Sequence[str], link: Value, used: float) -> Value:
        """A queue of messages with this sender and receiver. It is empty, except with the probability `used`."""
        self.meter.spend(1)
        chosen = self.rng.choices(kinds, k=self.rng.randint(0, 4) if self.rng.random() < used else 0)
        return tuple((kind, (*self.random_value(domains, ty.Message(kind))[:-2], *link)) for kind in chosen)

    def _random_integer(self, low: int, high: int) -> int:
        """An integer of a range. Its ends and the literals of the spec are more likely than others."""
        if high < low:
            raise NoValue
        luck = self.rng.random()
        named = [n for n in self.integers if low <= n <= high] if luck < 0.3 else ()
        if named:
            return self.rng.choice(named)
        return self.rng.choice((low, high)) if luck < 0.6 else self.rng.randint(low, high)

    def mutate_value(self, domains: Domains, type_: ty.Type, value: Value) -> Value:
        """The value with one small part replaced."""
        rng = self.rng
        parts: Sequence[ty.Type] = ()
        match type_:
            case ty.Set(item) if value and rng.random() < 0.6:
                some = rng.choice(sorted(value, key=domains.optional_sort_key(item)))
                return value - {some} if rng.random() < 0.5 else value | {self.mutate_value(domains, item, some)}
            case ty.Set(item):
                return value | {self.random_value(domains, item)}
            case ty.Map(_, ty.Map(_, ty.Queue())):
                pass
            case ty.Map(_, item) | ty.Seq(_, item) if isinstance(type_, ty.Map) or rng.random() < 0.5:
                parts = [item] * len(value)
            case ty.Record(name) | ty.Message(name) if name not in self.unions:
                parts = [field for _, field in domains.fields(type_)]
        if not parts:
            return self.random_value(domains, type_)
        i = rng.randrange(len(parts))
        return (*value[:i], self.mutate_value(domains, parts[i], value[i]), *value[i + 1 :])

    # --- states

    def random_state(self, domains: Domains) -> State:
        """A state of the only valuation of an instance. Raises NoValue."""
        self._density = self.rng.choice((1, 2, 4, 8))
        return self._record_messages(domains, [*(self.random_value(domains, v.type) for v in self.spec.variables), 0])

    def mutate_state(self, domains: Domains, state: State) -> State:
        """A state that differs from this one in one to three places."""
        values, variables = list(state), self.spec.variables
        for _ in range(self.rng.randint(1, 3) if variables else 0):
            i = self.rng.randrange(len(variables))
            values[i] = self.mutate_value(domains, variables[i].type, values[i])
        return self._record_messages(domains, values)

    def _record_messages(self, domains: Domains, values: list[Value]) -> State:
        """The state in which each message in transit was sent, and each node's bags have those of its outbox."""
        variables = self.spec.variables
        for store, sent in self._recorded:
            messages = messages_in(variables[store].type, values[store])
            values[sent] |= {message for kind, message in messages if kind == variables[sent].message}
        for outbox, kind, bags in self._waiting:
            order = domains.optional_sort_key(ty.Message(kind))
            copies = (Counter(m for queue in row for each, m in queue if each == kind) for row in values[outbox])
            values[bags] = tuple(tuple((m, own[m]) for m in sorted(own, key=order)) for own in copies)
        return tuple(values)


def messages_in(type_: ty.Type, value: Value) -> list[tuple[str, Value]]:
    """The messages in a bag, or in the queues between all nodes, each with its kind."""
    match type_:
        case ty.Bag(ty.Message(kind)):
            return [(kind, message) for message, _ in value]
        case ty.Map(_, ty.Bool()):
            return []
        case _:
            return [each for row in value for queue in row for each in queue]


def _extend_to_intersect(
    family: Sequence[frozenset[int]], other: Sequence[frozenset[int]]
) -> tuple[frozenset[int], ...]:
    """The family with the members that it needs to meet the other one. Rejection would leave few small quorums."""
    return tuple(dict.fromkeys(a.union(min(b) for b in other if not a & b) for a in family))
