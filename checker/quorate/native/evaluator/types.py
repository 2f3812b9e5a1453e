"""Types in the code of the evaluator, as types.h describes them."""

from collections.abc import Iterable, Sequence
from enum import IntEnum
from functools import cache
from typing import NamedTuple, assert_never

from quorate.language import types as ty
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.evaluator.code import GREATEST, NONE, Code, integer
from quorate.native.evaluator.values import Values


class _Kind(IntEnum):
    SCALAR, ELEMENT, QUORUM, RECORD, SEQUENCE, SORTED, MAP, QUEUED = range(8)


class TypeDescriptor(NamedTuple):
    """The position of a type in the code. `is_renamed`: symmetry reduction can change its values."""

    position: int
    has_ranges: bool
    is_renamed: bool


class Types:
    """Describes types. `sorts` are the names of those that are permuted."""

    def __init__(self, code: Code, values: Values, sorts: Sequence[str]) -> None:
        self._code, self._values, self._sorts = code, values, sorts
        self.of = cache(self._describe)

    def record(self, types: Iterable[ty.Type]) -> TypeDescriptor:
        return self._add_descriptor(_Kind.RECORD, *map(self.of, types))

    def _describe(self, type_: ty.Type) -> TypeDescriptor:
        domains = self._values.domains
        match type_:
            case ty.Sort(name) if name in self._sorts:
                return self._add_descriptor(_Kind.ELEMENT, a=self._sorts.index(name))
            case ty.Bool() | ty.Int() | ty.Sort() | ty.Order() | ty.Enum():
                return self._add_descriptor(_Kind.SCALAR)
            case ty.Range():
                low, high = domains.bounds(type_)
                low, high = integer(max(low, NONE + 1)), integer(min(high, GREATEST))
                return self._add_descriptor(_Kind.SCALAR, a=low, b=high, is_range=True)
            case ty.Quorum(name):
                members = self.of(ty.Set(next(each.of for each in domains.spec.quorums if each.name == name)))
                return self._add_descriptor(
                    _Kind.QUORUM, members._replace(has_ranges=False), a=self._values.family(type_)
                )
            case ty.Option(item):
                return self.of(item)
            case ty.Record() | ty.Message():
                return self.record(ty.component_types(type_, domains.spec))
            case ty.Map(key, item) if self.of(key).is_renamed:
                return self._add_descriptor(_Kind.MAP, self.of(item), self.of(key), a=self._values.domain(key))
            case ty.Map(_, item) | ty.Seq(_, item):
                return self._add_descriptor(_Kind.SEQUENCE, self.of(item))
            case ty.Set(item) | ty.Bag(item):
                if domains.range_without_default(type_):
                    raise UnsupportedError("the values of a sparse map have an empty range")
                return self._add_descriptor(_Kind.SORTED, self.of(item))
            case ty.Queue():
                messages = (self.of(ty.Message(kind)) for kind in self._values.kinds)
                return self._add_descriptor(_Kind.SEQUENCE, self._add_descriptor(_Kind.QUEUED, *messages))
            case _:
                assert_never(type_)

    def _add_descriptor(
        self, kind: _Kind, *parts: TypeDescriptor, a: int = 0, b: int = 0, is_range: bool = False
    ) -> TypeDescriptor:
        has_ranges = is_range or any(part.has_ranges for part in parts)
        is_renamed = kind is _Kind.ELEMENT or any(part.is_renamed for part in parts)
        position = self._code.append((kind, has_ranges, is_renamed, a, b, *(part.position for part in parts)))
        return TypeDescriptor(position, has_ranges, is_renamed)
