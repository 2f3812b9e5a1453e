"""The features of a module's states for a hunt. A module has no types, so they follow from one initial state.

The domains of its functions are taken for nodes. With `log = [n \\in Node |-> <<>>]`, each `log[n]` is a *part* of the
node `n`, and all of these form one field. A record has a field for each of its keys. The state of a walk has one word
for each part (`runtime/search/outlines.h`), from which `hunt` reads its leaves.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import NamedTuple

from quorate.hunt.features import Aspect, LeafMode, StateLeaf
from quorate.tla.values.forms import Function, Order, Value, entries

MAX_KEYS, _LENGTH_BITS = 3, 6  # as in outlines.h
_FIRST_WORD, _MAX_PARTS = 8, 120  # words of 32 bits, as in sizes.h
_MAX_NODES, _FIELDS = 16, 64


class Part(NamedTuple):
    """The entry of a variable at some keys. `node` is the position of the key that is a node, if there is one."""

    variable: int
    keys: tuple[Value, ...]
    node: int | None
    initial: Value

    @property
    def field(self) -> tuple[int, tuple[Value | None, ...]]:
        return self.variable, tuple(None if at == self.node else key for at, key in enumerate(self.keys))

    @property
    def owner(self) -> Value | None:
        return None if self.node is None else self.keys[self.node]


class Features:
    """Splits the variables into parts, and finds the nodes that own them.

    `roles` has the nodes of each role. The `parts` of one field are neighbours, and `fields` has their numbers.
    """

    def __init__(self, initial: Sequence[Value], order: Order) -> None:
        self._order = order
        self.roles: list[list[Value]] = []
        self.nodes: list[Value] = []
        for domain, _ in Counter(each for value in initial for each in _domains_in(value)).most_common():
            if domain.isdisjoint(self.nodes) and len(self.nodes) + len(domain) <= _MAX_NODES:
                self.roles.append([*order.sorted(domain)])
                self.nodes += self.roles[-1]
        parts = (
            part for number, value in enumerate(initial) for part in self._split_part(Part(number, (), None, value))
        )
        self.parts = [*islice(parts, _MAX_PARTS)]
        numbers = {field: n for n, field in enumerate(dict.fromkeys(each.field for each in self.parts))}
        self.parts.sort(key=lambda each: numbers[each.field])
        self.fields = [numbers[each.field] % _FIELDS for each in self.parts]

    def _split_part(self, whole: Part) -> Iterator[Part]:
        value = whole.initial
        table = entries(value) if isinstance(value, tuple | Function) and len(whole.keys) < MAX_KEYS else {}
        is_of_nodes = self._is_keyed_by_nodes(value)
        if not table or (whole.node is not None if is_of_nodes else not all(isinstance(key, str) for key in table)):
            yield whole
            return
        node = len(whole.keys) if is_of_nodes else whole.node
        for key in self._order.sorted(table):
            yield from self._split_part(Part(whole.variable, (*whole.keys, key), node, table[key]))

    def _is_keyed_by_nodes(self, value: Value) -> bool:
        return isinstance(value, tuple | Function) and [*self._order.sorted(entries(value))] in self.roles

    def leaves(self, ranks: bool, lengths: bool) -> Iterator[StateLeaf]:
        """Yield a leaf for each part.

        With `ranks`, all numbers form one order. With `lengths`, collections count only by their size.
        """
        for number, (part, field) in enumerate(zip(self.parts, self.fields, strict=True)):
            node = len(self.nodes) if part.owner is None else self.nodes.index(part.owner)
            leaf = StateLeaf(node, field, self._aspect(part), str(field), 32 * (_FIRST_WORD + number), 32)
            if ranks and type(part.initial) is int:
                yield replace(leaf, width=_LENGTH_BITS, reading=LeafMode.RANK)
            else:
                yield replace(leaf, width=_LENGTH_BITS) if lengths and part.initial in ((), frozenset()) else leaf

    def _aspect(self, part: Part) -> Aspect:
        """Guess what a part models.

        Numbers and sequences stand for terms and logs. A collection that no node owns stands for the network.
        """
        is_collection = isinstance(part.initial, frozenset | tuple | Function)
        if part.owner is None:
            return Aspect.MESSAGES if is_collection and self.nodes else Aspect.VOLATILE
        if type(part.initial) is int or part.initial == ():
            return Aspect.DURABLE
        return Aspect.PEERS if is_collection else Aspect.VOLATILE


def _domains_in(value: Value) -> Iterator[frozenset[Value]]:
    """Yield the domain of a function, or the domains within a record.

    A function on strings is a record if its entries differ in type.
    """
    if not isinstance(value, tuple | Function) or len(table := entries(value)) < 2:
        return
    if all(isinstance(key, str) for key in table) and len({*map(type, table.values())}) > 1:
        yield from (domain for each in table.values() for domain in _domains_in(each))
    else:
        yield frozenset(table)
