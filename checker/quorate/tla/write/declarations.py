"""The text of types, and the declarations that it needs."""

from collections.abc import Callable, Hashable, Mapping
from typing import Any

from quorate.source import Span
from quorate.tla.loading import LAST_NUMBER
from quorate.tla.translate.typed.types import (
    BOOL,
    Boolean,
    Enum,
    Integer,
    Interval,
    Map,
    Member,
    Record,
    Seq,
    SetOf,
    Sort,
    Tuple,
    Type,
    Types,
    find_member,
)
from quorate.tla.values.forms import Atom, atom_text
from quorate.tla.write.layout import Doc, Group, Mark, comma_list
from quorate.tla.write.names import Names, field_name, to_identifier
from quorate.tla.write.ranges import Part, Ranges, key_slot, without_sentinel

_KIND_NAMES = {Boolean: "Bool", Integer: "Int", SetOf: "Set", Seq: "Seq", Map: "Map"}


class Declarations:
    """Writes types, and collects their declarations. `interval` writes a range of keys.

    With `unbounded`, stored numbers and lengths have no end, and `limits` has their bounds for the instance. With
    `for_proof`, keys have none either. `infinite_types` has the types for `Nat` and `Int` as the sets of bound names.
    """

    def __init__(
        self,
        ty: Types,
        names: Names,
        ranges: Ranges,
        interval: Callable[[Interval], str],
        unbounded: bool,
        for_proof: bool,
    ) -> None:
        self._for_proof = for_proof
        self.infinite_types = set[str]()
        self._ty, self._names, self._ranges, self._interval, self._unbounded = ty, names, ranges, interval, unbounded
        self._declared: dict[Hashable, str] = {}
        self.docs: list[tuple[Doc, Span | None]] = []
        self.limits: dict[str, int] = {}
        self.has_guesses = False
        self.atoms: dict[str, Atom | bool] = {}
        self.sentinels: dict[str, Atom] = {}
        self.products: dict[str, Record | Tuple] = {}

    def text(self, type_: Type, slot: Hashable = None, hint: str = "") -> str:
        """Return the text of a type. Numbers are those of a slot, or else `Int`.

        The `hint` says where its values are stored, and gives a new declaration its name.
        """
        plain = without_sentinel(self._ty, type_) or BOOL
        text = self._member_text(plain[0], slot, hint) if len(plain) == 1 else self._declare_union(plain, hint)
        if sentinel := self._ty.sentinel(type_):
            self.sentinels[text] = sentinel.atom
        return _optional_text(text) if sentinel else text

    def name(self, type_: Type, slot: Hashable = None) -> str:
        """Return a type as one word, and declare an alias if necessary."""
        text = self.text(type_, slot)
        if text.isidentifier():
            return text
        return self._declare(text, self.label(type_), lambda name: f"type {name} = {text}")

    def label(self, type_: Type) -> str:
        """Return a word that describes a type."""
        plain = without_sentinel(self._ty, type_) or BOOL
        if len(plain) == 1 and isinstance(member := plain[0], SetOf | Seq | Map):
            text = self.label(member.value if isinstance(member, Map) else member.item) + _KIND_NAMES[type(member)]
        else:
            text = self.text(plain)
        return "Optional" * bool(self._ty.sentinel(type_)) + text

    def case_name(self, member: Member, union: Type) -> str:
        """Return the name of a member in a union."""
        if self.is_boxed(member, union):
            return self._declare(
                Boolean(), "Truth", lambda name: f"enum {name} = {self.atom_name(False)}, {self.atom_name(True)}"
            )
        return _KIND_NAMES.get(type(member)) or self._member_text(member, None, "")

    def is_boxed(self, member: Member, union: Type) -> bool:
        """Whether an enum stands for this member. A union cannot have both numbers and Booleans."""
        return isinstance(member, Boolean) and find_member(union, Integer) is not None

    def atom_name(self, atom: Atom | bool) -> str:
        name = self._names.value(("atom", atom), str(atom).upper() if isinstance(atom, bool) else atom_text(atom))
        self.atoms[name] = atom
        return name

    def infinite_type(self, *, is_signed: bool) -> str:
        """Declare the type for `Int` or `Nat` as the set of a bound name, and return its name."""
        text, label = ("..", "AnyInteger") if is_signed else ("0..", "AnyNatural")
        self.infinite_types.add(name := self._declare(label, label, lambda name: f"type {name} = {text}"))
        self.limits[name] = LAST_NUMBER
        return name

    def key_type_text(self, member: Map, hint: str = "") -> str:
        if isinstance(member.domain, Interval):
            if member.domain not in self._declared:
                self._declared[member.domain] = self._interval(member.domain)
            return self._declared[member.domain]
        if (key := key_slot(member)) not in self._declared:
            self._declared[key] = self.text(member.key, key, f"{hint}_key")
        return self._declared[key]

    def _member_text(self, member: Member, slot: Hashable, hint: str) -> str:
        match member:
            case Boolean():
                return "Bool"
            case Integer():
                return "Int" if slot is None else self._range_text(slot, hint)
            case Sort(name):
                return self._names.declared_name(("setting", name), name)
            case Enum():
                atoms = self._ty.atoms(member)
                label = f"{atom_text(atoms[0])}_only" if len(atoms) == 1 else hint or f"{atom_text(atoms[0])}_kind"
                return self._declare(
                    member, label, lambda name: Group(f"enum {name} = ", comma_list(map(self.atom_name, atoms)))
                )
            case SetOf(item):
                return f"Set[{self.text(item, slot, _singular(hint))}]"
            case Seq(item):
                lengths = self._range_text((Part.LENGTH, member), f"{hint}_length")
                return f"Seq[{lengths}, {self.text(item, slot, _singular(hint))}]"
            case Map():
                value = self.text(member.value, slot, hint)
                return (
                    f"Map[{self.key_type_text(member, hint)}, "
                    f"{value if self._ty.is_total(member) else _optional_text(value)}]"
                )
            case Tuple(items):
                label = hint or ("pair" if len(items) == 2 else "tuple")
                return self._declare_record(member, label, dict(enumerate(items, 1)))
            case Record(fields):
                tags = self._ty.names.get(member, ())
                label = "_".join(sorted(tags)) if 0 < len(tags) < 3 else hint or "_".join(fields[:2])
                return self._declare_record(member, label, {name: self._ty.field_type(member, name) for name in fields})

    def _declare_record(self, member: Record | Tuple, label: str, fields: Mapping[Any, Type]) -> str:
        def declaration(name: str) -> Doc:
            self.products[name] = member
            texts = (
                self.text(type_, (member, key), key if isinstance(key, str) else "") for key, type_ in fields.items()
            )
            return comma_list(
                (f"{field_name(key)}: {text}" for key, text in zip(fields, texts, strict=True)), f"record {name}(", ")"
            )

        return self._declare(member, label, declaration)

    def _declare_union(self, members: Type, hint: str) -> str:
        def declaration(name: str) -> Doc:
            texts = (
                self.case_name(member, members)
                if self.is_boxed(member, members)
                else self._member_text(member, members, "")
                for member in sorted(members, key=self._ty.order_bounds)
            )
            return Group(f"type {name} = ", *[part for text in texts for part in (Mark.GAP, "| ", text)][2:])

        return self._declare(members, hint or "Either", declaration)

    def _range_text(self, slot: Hashable, hint: str) -> str:
        """Return the text of the range of a slot.

        A range that is part of a type has a name, because its uses must agree.
        """
        low, high = self._ranges.range_of(slot)
        part = slot[0] if isinstance(slot, tuple) and isinstance(slot[0], Part) else None
        if self._for_proof or (self._unbounded and part is not Part.KEYS and not self._is_in_keys(slot)):
            is_length = part is Part.LENGTH
            is_key = part is Part.KEYS or self._is_in_keys(slot)  # no obligation shows that a key is in its range
            is_signed = not is_length and (low < 0 or is_key or self._ranges.is_signed(slot))
            text, label = ("..", "Integer") if is_signed else ("0..", "Length" if is_length else "Natural")
            name = self._declare((text, is_length), label, lambda name: f"type {name} = {text}")
            self.limits[name] = max(self.limits.get(name, 0), high, -low)
            return name
        self.has_guesses = True
        return self._declare(slot, hint, lambda name: f"type {name} = {low}..{high}") if part else f"{low}..{high}"

    def _is_in_keys(self, slot: Hashable) -> bool:
        return isinstance(slot, tuple) and any(self._ty.is_in_keys(part) for part in slot if isinstance(part, Member))

    def _declare(self, key: Hashable, label: str, make: Callable[[str], Doc]) -> str:
        """Return the name for a key. The first call invents it from the label, and `make` writes its declaration."""
        if key not in self._declared:
            suffix = "Record" if isinstance(key, Record) else "Type"
            words = to_identifier(label).split("_")
            self._declared[key] = name = self._names.invent(
                "".join(part[:1].upper() + part[1:] for part in words), suffix
            )
            self.docs.append((make(name), None))
        return self._declared[key]


def _optional_text(text: str) -> str:
    return f"({text})?" if ".." in text and not text.endswith("]") else f"{text}?"


def _singular(hint: str) -> str:
    return hint.removesuffix("s") if hint.endswith("s") and not hint.endswith(("ss", "us")) else hint and f"{hint}_item"
