"""Types: their order, compatibility and notation.

The classes are defined in `ir`, because the bounds of a `Range` are expressions, and are used from here.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from quorate.language.ir import (
    Bag,
    Bool,
    Entry,
    Enum,
    Int,
    Map,
    Message,
    Option,
    Order,
    Origin,
    Queue,
    Quorum,
    Range,
    Read,
    Record,
    Seq,
    Set,
    Sort,
    Spec,
    Type,
    UnionDecl,
)

__all__ = [
    "CASE", "Bag", "Bool", "Entry", "Enum", "Int", "Map", "Message", "Option", "Order", "Queue", "Quorum", "Range",
    "Record", "Seq", "Set", "Sort", "Type", "case_layouts", "component_types", "erase_ranges", "fields", "is_flat",
    "is_ordered", "is_unbounded_sequence", "show", "types_in", "union_decl",
]  # fmt: skip

CASE = "case"
"""The first field of the record for an enum with fields."""


def fields(spec: Spec, type_: Record | Message) -> tuple[tuple[str, Type], ...]:
    """The fields of a record, or the layout of a message."""
    if isinstance(type_, Entry):
        return type_.fields
    if isinstance(type_, Record):
        return next(r.fields for r in spec.records if r.name == type_.name)
    return next(m.layout for m in spec.messages if m.name == type_.name)


def union_decl(spec: Spec, type_: Type) -> UnionDecl | None:
    """The declaration of the type, if it is an enum with fields."""
    found = next(r for r in spec.records if r.name == type_.name) if type(type_) is Record else None
    return found if isinstance(found, UnionDecl) else None


def case_layouts(declared: UnionDecl) -> tuple[tuple[Type | None, ...], ...]:
    """For each case, the declared type of each field after the first, or None if the case does not have the field."""
    return tuple(tuple(dict(case).get(name) for name, _ in declared.fields[1:]) for case in declared.cases)


def component_types(type_: Type, spec: Spec | None = None) -> tuple[Type, ...]:
    """The types that a type is directly made of: those of its items, keys or positions, and with a spec its fields.

    A walk over types uses this or ends in `assert_never`, so that it cannot silently skip a new kind of type.
    """
    match type_:
        case Bool() | Int() | Range() | Sort() | Order() | Quorum() | Enum():
            return ()
        case Option(item) | Set(item) | Bag(item):
            return (item,)
        case Map(first, second) | Seq(first, second) | Entry(key=first, value=second):
            return first, second
        case Record() | Message():
            return () if spec is None else tuple(field for _, field in fields(spec, type_))
        case Queue(kinds):
            return tuple(map(Message, kinds))
        case _:
            assert_never(type_)


def types_in(type_: Type, spec: Spec | None = None) -> Iterator[Type]:
    """The type and all types that it is made of, outermost first. Without a spec, fields are left out."""
    yield type_
    for component in component_types(type_, spec):
        yield from types_in(component, spec)


def is_flat(type_: Type, spec: Spec) -> bool:
    """Whether the type contains no collection and no enum with fields."""
    return not any(isinstance(part, Set | Seq | Map) or union_decl(spec, part) for part in types_in(type_, spec))


def is_ordered(type_: Type) -> bool:
    """Whether `<` is defined for the type: integers, orders, and options of these."""
    match type_:
        case Int() | Range() | Order():
            return True
        case Option(item):
            return is_ordered(item)
        case Bool() | Sort() | Quorum() | Enum() | Record() | Message() | Map() | Set() | Seq() | Bag() | Queue():
            return False
        case _:
            assert_never(type_)


def is_unbounded_sequence(type_: Type | None) -> bool:
    """Whether this is a sequence over an unbounded type. As for integers, only its stored values have a limit."""
    match type_:
        case Seq(Range(high=Read(origin=Origin.BOUND))):
            return True
        case _:
            return False


def erase_ranges(type_: Type) -> Type:
    """The type with integer ranges replaced by Int. Two types are compatible if they are equal after this.

    Key types of maps and index types of sequences keep their ranges, which determine the keys and positions.
    """
    match type_:
        case Range():
            return Int()
        case Option(item):
            return Option(erase_ranges(item))
        case Map(key, value):
            return Map(key, erase_ranges(value))
        case Entry():
            return replace(type_, value=erase_ranges(type_.value))
        case Set(item):
            return Set(erase_ranges(item))
        case Seq(index, item):
            return Seq(index, erase_ranges(item))
        case Bag(item):
            return Bag(erase_ranges(item))
        case Bool() | Int() | Sort() | Order() | Quorum() | Enum() | Record() | Message() | Queue():
            return type_
        case _:
            assert_never(type_)


def show(type_: Type) -> str:
    """The type in the syntax of the language."""
    match type_:
        case Bool():
            return "Bool"
        case Int():
            return "Int"
        case Range(_, Read(name, origin=Origin.BOUND)):
            return name
        case Range(low, high):
            return f"{low.span.text}..{high.span.text}"
        case Sort(name) | Order(name) | Quorum(name) | Enum(name) | Record(name) | Message(name):
            return name
        case Option(item):
            return f"{show(item)}?"
        case Map(key, value) | Set(Entry(key=key, value=value)):
            return f"Map[{show(key)}, {show(value)}]"
        case Set(item):
            return f"Set[{show(item)}]"
        case Seq(index, item):
            return f"Seq[{show(index)}, {show(item)}]"
        case Bag(item):
            return f"Bag[{show(item)}]"
        case Queue(kinds):
            return f"Queue[{', '.join(kinds)}]"
        case _:
            assert_never(type_)
