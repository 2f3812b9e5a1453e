"""Conversion between the values of the interpreter and those of the evaluator, which heap.h describes."""

from collections import Counter
from collections.abc import Callable
from functools import cache
from typing import Any, NamedTuple, assert_never

from quorate.interpret.domains import Domains, Value
from quorate.language import types as ty
from quorate.native.evaluator.code import NONE, integer
from quorate.native.evaluator.library import GaveUp, Runtime, Trouble


class Codec(NamedTuple):
    encode: Callable[[Value], int]
    decode: Callable[[int], Value]


class Values:
    """The values of one problem. No domain with more than `most_listed` values is listed."""

    def __init__(self, runtime: Runtime, domains: Domains, most_listed: int) -> None:
        self.runtime, self.domains, self.most_listed = runtime, domains, most_listed
        self.kinds = [message.name for message in domains.spec.messages]
        self.codec, self.domain = cache(self._codec), cache(self._domain)

    def _domain(self, type_: ty.Type) -> int:
        """The list of all values of a type, in order."""
        if self.domains.size(type_) > self.most_listed:
            raise GaveUp(Trouble.LARGE_VALUE)
        return self.runtime.list_of(map(self.codec(type_).encode, self.domains.values(type_, self.domains.spec.span)))

    def family(self, quorum: ty.Quorum) -> int:
        """The list of the members of each quorum."""
        return self.runtime.list_of(map(self.runtime.list_of, self.domains.members(quorum.name)))

    def record(self, types: tuple[ty.Type, ...]) -> Codec:
        """The codec for tuples of values of these types."""
        parts = [*map(self.codec, types)]
        return self._list_codec(
            lambda value: [part.encode(each) for part, each in zip(parts, value, strict=True)],
            lambda items: tuple([part.decode(each) for part, each in zip(parts, items, strict=True)]),
        )

    def _codec(self, type_: ty.Type) -> Codec:
        match type_:
            case ty.Bool():
                return Codec(int, bool)
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return Codec(integer, int)
            case ty.Option(item):
                encode, decode = self.codec(item)
                return Codec(lambda v: NONE if v is None else encode(v), lambda n: None if n == NONE else decode(n))
            case ty.Record() | ty.Message():
                return self.record(ty.component_types(type_, self.domains.spec))
            case ty.Map(_, item) | ty.Seq(_, item):
                return self._sequence(self.codec(item))
            case ty.Set(item):
                # New items get their numbers in a fixed order, because the numbers decide which run is shown.
                (encode, decode), key = self.codec(item), self.domains.sort_key(item)
                return self._list_codec(
                    lambda value: sorted(map(encode, sorted(value, key=key))),
                    lambda items: frozenset(map(decode, items)),
                )
            case ty.Bag(item):
                (encode, decode), key = self.codec(item), self.domains.sort_key(item)
                return self._list_codec(
                    lambda value: sorted(encode(message) for message, copies in value for _ in range(copies)),
                    lambda items: tuple(Counter(sorted(map(decode, items), key=key)).items()),
                )
            case ty.Queue():
                kinds, of = self.kinds, {kind: self.codec(ty.Message(kind)) for kind in self.kinds}
                queued = self._list_codec(
                    lambda pair: [kinds.index(pair[0]), of[pair[0]].encode(pair[1])],
                    lambda pair: (kinds[pair[0]], of[kinds[pair[0]]].decode(pair[1])),
                )
                return self._sequence(queued)
            case _:
                assert_never(type_)

    def _sequence(self, item: Codec) -> Codec:
        return self._list_codec(lambda value: [*map(item.encode, value)], lambda items: tuple(map(item.decode, items)))

    def _list_codec(self, split: Callable[[Any], list[int]], join: Callable[[list[int]], Any]) -> Codec:
        list_of, items_of = self.runtime.list_of, self.runtime.items_of
        return Codec(cache(lambda value: list_of(split(value))), cache(lambda number: join(items_of(number))))
