"""Sets of constructs, and the search for a part of a spec that is not in such a set."""

from collections.abc import Mapping
from dataclasses import MISSING, fields, is_dataclass
from functools import cache, cached_property
from typing import Any, Literal, NamedTuple, TypeAliasType, Union, get_args, get_origin

from quorate.language import ir
from quorate.language.traverse import is_position_field
from quorate.source import Source, Span
from quorate.support.frozen import frozen


class Form(NamedTuple):
    """A construct: a class of the typed form, one of its fields, or one value of a field such as `kind`."""

    owner: type
    field: str = ""
    value: str = ""

    def __str__(self) -> str:
        whole = f"`{self.owner.__name__}`"
        if self.value:
            return f"the {self.field} `{self.value}` of {whole}"
        return f"the field `{self.field}` of {whole}" if self.field else whole


@frozen
class Constructs:
    """A set of constructs. The content of an `ignored` field has no effect on the result, so it can be anything."""

    handled: frozenset[Form] = frozenset()
    ignored: frozenset[Form] = frozenset()

    def __or__(self, other: Constructs) -> Constructs:
        handled = self.handled | other.handled
        return Constructs(handled, (self.ignored | other.ignored) - handled)

    def has_root(self, expr: ir.Expr) -> bool:
        """Whether the class of an expression is in the set, with its operator or kind if it has one."""
        choices = self._classes.get(type(expr))
        if not choices:
            return choices is not None
        return all((type(expr), name, getattr(expr, name)) in self.handled for name in choices)

    @cached_property
    def _classes(self) -> Mapping[type, tuple[str, ...]]:
        """The classes in the set, each with its `_literal_fields`."""
        return {form.owner: _literal_fields(form.owner) for form in self.handled if form == Form(form.owner)}


def constructs_of(
    owners: type | tuple[type, ...], names: str = "", /, *, ignored: str = "", **values: str
) -> Constructs:
    """Classes with some of their fields. A field with a `Literal` type is named with its values. Names are separated by
    spaces, or by commas if one has a space. The position, the name of a declaration and the type of an expression are
    always included."""
    handled, skipped = set[Form](), set[Form]()
    for owner in owners if isinstance(owners, tuple) else (owners,):
        known = {field.name for field in fields(owner)}
        if unknown := {*names.split(), *ignored.split(), *values} - known:
            raise TypeError(f"`{owner.__name__}` has no field `{min(unknown)}`")
        common = ["name"] if issubclass(owner, ir.Declared) else ["type"] if issubclass(owner, ir.Node) else []
        handled |= {Form(owner, name) for name in ("", *common, *names.split())}
        handled |= {Form(owner, name, value) for name in values for value in _split_names(values[name])}
        skipped |= {Form(owner, name) for name in ignored.split()}
    return Constructs(frozenset(handled), frozenset(skipped))


def _split_names(text: str) -> list[str]:
    return text.split(", ") if "," in text else text.split()


@frozen
class Allowlist:
    """The constructs that an engine or an analysis handles. `name` is the subject of a sentence about it."""

    name: str
    constructs: Constructs

    def obstacle(self, *parts: object) -> str | None:
        """One clause about the first other construct in these parts of a spec, or None if there is none.

        A field is not in use if it has its default value, or has no default and is empty. A `Literal` always is.
        """
        for part in parts:
            for form, span in _cached_constructs_in(part, self.constructs.ignored).items():
                if form not in self.constructs.handled:
                    place = "" if span is None else f" ({span.source.name}:{span.line})"
                    return f"{self.name} does not support {form}{place}"
        return None


_PLAIN = frozenset((str, int, bool, type(None), Span, Source))


def _cached_constructs_in(root: object, ignored: frozenset[Form]) -> Mapping[Form, Span | None]:
    """The constructs in a part of a spec, each with its first position. Parts never change, so they keep the result."""
    known: dict[frozenset[Form], dict[Form, Span | None]] = getattr(root, "__dict__", {}).setdefault("_used", {})
    if ignored not in known:
        known[ignored] = _collect_constructs(root, ignored)
    return known[ignored]


def _collect_constructs(root: object, ignored: frozenset[Form]) -> dict[Form, Span | None]:
    found: dict[Form, Span | None] = {}
    todo: list[tuple[Any, Span | None]] = [(root, None)]
    seen: set[int] = set()
    while todo:
        part, span = todo.pop()
        owner: Any = type(part)
        if owner in _PLAIN or id(part) in seen:
            continue
        seen.add(id(part))
        if owner is tuple:
            todo += [(item, span) for item in reversed(part)]
            continue
        if part is not root and isinstance(part, ir.Declared):  # versions of a spec share most declarations
            for form, place in _cached_constructs_in(part, ignored).items():
                found.setdefault(form, place)
            continue
        span = getattr(part, "span", span)
        whole, choices, contents = _forms_of_class(owner, ignored)
        found.setdefault(whole, span)
        for name in choices:
            found.setdefault(Form(owner, name, str(getattr(part, name))), span)
        for form, default in contents:
            value = getattr(part, form.field)
            if type(value) is not type(default) or value != default:
                found.setdefault(form, span)
                if type(value) not in _PLAIN:
                    todo.append((value, span))
    return found


@cache
def _forms_of_class(
    owner: Any, ignored: frozenset[Form]
) -> tuple[Form, tuple[str, ...], tuple[tuple[Form, object], ...]]:
    """The form of a class, and those of its `_literal_fields` and `_other_fields` that are not ignored."""
    choices = tuple(name for name in _literal_fields(owner) if Form(owner, name) not in ignored)
    return Form(owner), choices, tuple(each for each in _other_fields(owner) if each[0] not in ignored)


@cache
def _literal_fields(owner: Any) -> tuple[str, ...]:
    """The fields of a class whose type is a `Literal`, directly or through an alias."""
    return tuple(field.name for field in fields(owner) if _is_literal(field.type)) if is_dataclass(owner) else ()


def _is_literal(hint: object) -> bool:
    if isinstance(hint, TypeAliasType):
        return _is_literal(hint.__value__)
    return get_origin(hint) is Literal or (get_origin(hint) is Union and all(map(_is_literal, get_args(hint))))


def _other_fields(owner: Any) -> tuple[tuple[Form, object], ...]:
    """The other fields of a class with their defaults, the last first, without the position."""
    excluded = _literal_fields(owner)
    others = (
        (f for f in fields(owner) if f.name not in excluded and not is_position_field(f)) if is_dataclass(owner) else ()
    )
    return tuple((Form(owner, f.name), () if f.default is MISSING else f.default) for f in others)[::-1]
