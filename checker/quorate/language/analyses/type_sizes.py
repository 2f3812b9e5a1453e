"""An estimate of the number of values of a type, before an instance is chosen."""

import math
import operator
from collections.abc import Callable
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t

_OPERATORS: dict[str, Callable[[int, int], int]] = {"+": operator.add, "-": operator.sub, "*": operator.mul}

MAX_TYPE_SIZE = 10**18
"""The greatest size that is computed: larger domains have this size too."""


def size_in_instance(type_: t.Type, spec: ir.Spec, instance: ir.InstanceDecl) -> int:
    """A lower bound on the size of any type in an instance, up to `MAX_TYPE_SIZE`."""

    def size(part: t.Type) -> int:
        return size_in_instance(part, spec, instance)

    def power(base: int, exponent: int) -> int:
        return min(MAX_TYPE_SIZE, math.prod([base] * min(exponent, MAX_TYPE_SIZE.bit_length())))

    match type_:
        case t.Map(key, value) | t.Set(t.Entry(key=key, value=value)):
            return power(size(value), size(key))
        case t.Set(item):
            return power(2, size(item))
        case t.Seq(index, item):
            return power(size(item), size(index) - 1)
        case t.Option(item):
            return min(MAX_TYPE_SIZE, 1 + size(item))
        case t.Record() | t.Message():
            cases = union.cases if (union := t.union_decl(spec, type_)) else (t.fields(spec, type_),)
            return min(MAX_TYPE_SIZE, sum(math.prod(size(field) for _, field in case) for case in cases))
        case t.Bool() | t.Int() | t.Range() | t.Sort() | t.Order() | t.Enum() | t.Quorum() | t.Bag() | t.Queue():
            return _flat_type_size(type_, spec, instance)
        case _:
            assert_never(type_)


def estimated_size(type_: t.Type, spec: ir.Spec) -> int:
    """The size of a type without collections in the smallest declared instance. An unknown part has one value."""
    return min(_flat_type_size(type_, spec, instance) for instance in spec.instances or (None,))


def _flat_type_size(type_: t.Type, spec: ir.Spec, instance: ir.InstanceDecl | None) -> int:
    def number(bound: object) -> int | None:
        match bound:
            case ir.Const(value):
                return value
            case ir.Read(name) if instance:
                return number(dict(instance.constants).get(name))
            case ir.SizeOf(of):
                return _flat_type_size(of, spec, instance)
            case ir.Binary(sign, left, right) if sign in _OPERATORS:
                first, second = number(left), number(right)
                return None if first is None or second is None else _OPERATORS[sign](first, second)
            case _:
                return None

    match type_:
        case t.Bool():
            return 2
        case t.Range(low, high):
            first, last = number(low), number(high)
            return 1 if first is None or last is None else max(0, last - first + 1)
        case t.Sort(name) | t.Order(name):
            return dict(instance.sizes).get(name, 1) if instance else 1
        case t.Enum(name):
            return next(len(enum.values) for enum in spec.enums if enum.name == name)
        case t.Option(item):
            return 1 + _flat_type_size(item, spec, instance)
        case t.Record(name):
            fields = next(record.fields for record in spec.records if record.name == name)
            return math.prod(_flat_type_size(field, spec, instance) for _, field in fields)
        case t.Int() | t.Quorum() | t.Message() | t.Map() | t.Set() | t.Seq() | t.Bag() | t.Queue():
            return 1
        case _:
            assert_never(type_)
