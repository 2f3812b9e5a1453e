"""Facts about a finite structure in the syntax of the spec: `a0.promised == 1`, `sent Accept(0, v1)`, `r0 in heard`.

The text follows the path of a symbol through the type of its variable. Symbols outside the state have no text.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import assert_never

from quorate.interpret.display import element_name, node_prefixes
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import message_kinds_in
from quorate.prove.logic.symbols import CollectionSort, FieldName, Part, Sort, SpecVariable, Uninterpreted
from quorate.prove.logic.terms import Name
from quorate.support.frozen import frozen


@frozen
class FactWriter:
    """Writes facts as text.

    `objects`: the text of sets, maps and sequences inside messages, by sort and element.
    """

    spec: ir.Spec
    objects: Mapping[tuple[Sort, int], str]
    is_wide: Callable[[ty.Type], bool]

    def format_fact(self, name: Name, sorts: Sequence[Sort], values: Sequence[int], sort: Sort, value: int) -> str:
        """The text for the value of a symbol at some arguments; empty if the symbol is not part of the state."""
        if not isinstance(name, Uninterpreted) or not isinstance(name.owner, SpecVariable):
            return ""
        v = next((v for v in self.spec.variables if v.name == name.owner.name), None)
        if v is None or any(v.name == process.variable for process in self.spec.processes):
            return ""  # a report says where each thread is
        args = (self.format_element(*argument) for argument in zip(sorts, values, strict=True))
        match v.kind, name.path:
            case "channels", (FieldName(kind), "queued"):
                return f"copies(flying {kind} from {next(args)} to {next(args)}) == {value}"
            case "flying", ("bag", *options):
                name = replace(name, path=tuple(options))
            case _ if message_kinds_in(v.type):
                return ""  # the state shows these messages
        if v.kind == "cut":
            return _negate_unless(f"{next(args)}.reaches({next(args)})", not value)
        shown = self.format_element(sort, value)
        return _EntryWriter(self.spec, self.is_wide, iter(name.path), args, bool(value), shown).format_variable(v)

    def format_element(self, sort: Sort, value: int) -> str:
        match sort:
            case ty.Bool():
                return "true" if value else "false"
            case ty.Enum(name):
                return next(e.values[value] for e in self.spec.enums if e.name == name)
            case ty.Sort():
                return element_name(self.spec, sort, value)
            case ty.Order(name) if prefix := node_prefixes(self.spec).get(name):
                return f"{prefix}{value}"
            case ty.Int() | ty.Order() | ty.Quorum() | CollectionSort():
                return self.objects.get((sort, value), str(value))
            case _:
                assert_never(sort)


def _negate_unless(text: str, holds: bool) -> str:
    return text if holds else f"not {text}"


@frozen
class _EntryWriter:
    """Writes one scalar inside a variable. It consumes the path of the symbol and the texts of its arguments.

    A Boolean is negated unless it `holds`. Any other scalar has the `value`.
    """

    spec: ir.Spec
    is_wide: Callable[[ty.Type], bool]
    path: Iterator[Part]
    args: Iterator[str]
    holds: bool
    value: str
    has_flags: bool = False
    """Whether this is inside a wide argument."""

    def format_variable(self, v: ir.VariableDecl) -> str:
        if v.message is not None:
            return _negate_unless(f"{v.kind} {self.format_key(ty.Message(v.message))}", self.holds)
        if v.kind == "moved":
            return _negate_unless(f"{next(self.args)}.moved", self.holds)
        for process, field in (
            (x, field) for x in self.spec.processes for field in x.fields if field.variable == v.name
        ):
            type_, keys = v.type, list[str]()
            while isinstance(type_, ty.Map) and len(keys) < len(process.parameters):
                keys.append(self.format_key(type_.key))
                type_ = type_.value
            arguments = f"({', '.join(keys[1:])})" if keys[1:] else ""
            return self.format_scalar_inside(f"{keys[0]}.{process.name}{arguments}.{field.name}", type_)
        if v.role is not None and isinstance(v.type, ty.Map):
            return self.format_scalar_inside(f"{next(self.args)}.{v.short_name}", v.type.value)
        return self.format_scalar_inside(v.name, v.type)

    def format_scalar_inside(self, text: str, type_: ty.Type) -> str:
        """The fact about the scalar inside `text`."""
        match type_:
            case ty.Map(key, value):
                return self.format_scalar_inside(f"{text}[{self.format_key(key)}]", value)
            case ty.Set(item):
                return f"{self.format_key(item)} {'in' if self.holds else 'not in'} {text}"
            case ty.Seq(_, item):
                if next(self.path) == "length":
                    return f"length({text}) == {self.value}"
                return self.format_scalar_inside(f"{text}[{next(self.args)}]", item)
            case ty.Option(item):
                if next(self.path) == "flag":
                    return f"{text} {'!=' if self.holds else '=='} none"
                return self.format_scalar_inside(text, item)
            case ty.Record() | ty.Message():
                part = next(self.path)
                assert isinstance(part, FieldName)
                union = ty.union_decl(self.spec, type_)
                if union and part.name == ty.CASE:
                    return f"{text} is {self.value}"
                inner = text if union and union.untagged else f"{text}.{part.name}"
                return self.format_scalar_inside(inner, dict(ty.fields(self.spec, type_))[part.name])
            case ty.Bool():
                return _negate_unless(text, self.holds)
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return f"{text} == {self.value}"
            case ty.Bag() | ty.Queue():
                raise TypeError(f"{ty.show(type_)} has no text")
            case _:
                assert_never(type_)

    def format_key(self, type_: ty.Type) -> str:
        """A whole key or element."""
        return replace(self, has_flags=self.is_wide(type_) and next(self.path) == "wide").format_key_part(type_)

    def format_key_part(self, type_: ty.Type) -> str:
        """A part of a key. Only options, records and messages are split into several arguments."""
        if isinstance(type_, ty.Option) and self.has_flags:
            flag, inside = next(self.args), self.format_key_part(type_.item)
            return inside if flag == "true" else "none"
        if isinstance(type_, ty.Option):
            return "none" if next(self.path) == "absent" else self.format_key_part(type_.item)
        if union := ty.union_decl(self.spec, type_):
            return self.format_union_case(union, {name: self.format_key_part(ft) for name, ft in union.fields})
        if isinstance(type_, ty.Record):
            return f"{type_.name}({', '.join(self.format_key_part(ft) for _, ft in ty.fields(self.spec, type_))})"
        return self.format_message(type_.name) if isinstance(type_, ty.Message) else next(self.args)

    def format_union_case(self, union: ir.UnionDecl, shown: Mapping[str, str]) -> str:
        """A value of a union or of an enum with fields, from the texts of the fields of all cases."""
        names = next(e.values for e in self.spec.enums if ty.Enum(e.name) == union.fields[0][1])
        name = shown[ty.CASE]
        own = ", ".join(shown[field] for field, _ in union.cases[names.index(name)])
        return own if union.untagged else f"{name}({own})" if own else name

    def format_message(self, kind: str) -> str:
        """`M(…) from a to b`."""
        decl = next(m for m in self.spec.messages if m.name == kind)
        shown = {name: self.format_key_part(field_type) for name, field_type in decl.layout}
        if any(kind in each.messages and each.role is None for each in self.spec.called_procedures):
            del shown["to"]  # the node of a generated role
        ways = "".join(f" {way} {shown[way]}" for way in ("from", "to") if way in shown)
        return f"{kind}({', '.join(shown[name] for name, _ in decl.fields)}){ways}"
