"""What names mean: the declarations of modules, `EXTENDS`, `INSTANCE`, and the settings of the configuration."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from tree_sitter import Node

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.read.modules import Module, text_of
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Instantiation


@dataclass(eq=False)
class Alias:
    """A parameter of a module, which an instance replaces by a name of its own scope."""

    name: str
    scope: Scope


@dataclass(eq=False)
class Instance:
    """`I(p) == INSTANCE M`. `load` gives the names of M for the arguments."""

    load: Callable[[Sequence[Expr]], Scope]
    span: Span | None

    @cached_property
    def scope_without_arguments(self) -> Scope:
        return self.load(())


type Meaning = Definition | Binder | Expr | Alias | Instance | str
"""A built-in or unknown operator is its name."""


class Parameter(NamedTuple):
    """The form of a constant or a variable of a module."""

    is_variable: bool
    arity: int


@dataclass(eq=False)
class Scope:
    """The names of a module, or those that an expression adds.

    No other module sees the `private` names, and an instance does not export the `parameters`. In an instance, `mapped`
    has the definitions that its variables stand for. `copies` has the `INSTANCE` in which TLC may copy a definition.
    `mixed` has the `LOCAL INSTANCE` of a name that is also public. For the `contested` names, `EXTENDS` has brought
    an operator of the library and then one of the user; TLC takes the first. `duplicates` has the names and
    places of the user's definitions that an earlier one of another module hides, with the place of that one.
    """

    module: Module
    mapped: Instantiation | None
    parent: Scope | None = None
    names: dict[str, Meaning] = field(default_factory=dict)
    private: set[str] = field(default_factory=set)
    parameters: dict[str, Parameter] = field(default_factory=dict)
    copies: dict[str, Span | None] = field(default_factory=dict)
    mixed: dict[str, Span | None] = field(default_factory=dict)
    contested: set[str] = field(default_factory=set)
    duplicates: dict[tuple[str, Span], Span] = field(default_factory=dict)

    def find(self, name: str) -> Meaning | None:
        return self.names.get(name) or (self.parent.find(name) if self.parent else None)

    @property
    def public(self) -> dict[str, Meaning]:
        return {name: meaning for name, meaning in self.names.items() if name not in self.private}

    def declaring_scope(self, name: str) -> Scope:
        """Return the scope that has a name, or else that of the module."""
        return self.parent.declaring_scope(name) if self.parent and name not in self.names else self

    def child_scope(self, names: Mapping[str, Meaning]) -> Scope:
        return Scope(self.module, self.mapped, self, dict(names))

    def span(self, node: Node) -> Span | None:
        return None if self.module.in_library else self.module.span(node)

    def include(self, other: Scope, instance: Node | None = None, *, private: bool = False) -> None:
        """Adds the public names of another module. The first meaning stays, but a user's hides one of the library."""
        for name, meaning in other.public.items():
            if instance is None or name not in other.parameters:
                if instance and name in self.names and private != (name in self.private):
                    if private:
                        self.mixed[name] = self.span(instance)
                    elif not (is_of_library(self.names[name]) and is_of_library(meaning)):
                        message = f"this has `{name}`, which the module already has as a local name"
                        raise Unsupported(message, self.span(instance), "remove the `LOCAL`, or rename one of them")
                used, ignored = _place_of(self.names.get(name)), _place_of(meaning)
                if used and ignored and used != ignored:
                    self.duplicates[name, ignored] = used
                if private and name not in self.names:
                    self.private.add(name)
                elif not private:
                    self.private.discard(name)
                if name not in self.names or (is_of_library(self.names[name]) and not is_of_library(meaning)):
                    self.names[name] = meaning
                    is_copy = private or (other.parameters and not is_of_library(meaning))
                    self.copies[name] = self.span(instance) if instance and is_copy else other.copies.get(name)
        self.contested |= other.contested
        self.duplicates |= other.duplicates
        self.parameters |= {**other.parameters, **self.parameters} if instance is None else {}


def _place_of(meaning: Meaning | None) -> Span | None:
    return meaning.span if isinstance(meaning, Definition | Expr | Instance) else None


def definition_key(meaning: Meaning, name: str) -> Span | str:
    """Return the place or name that all copies of a definition share."""
    return (meaning.span if isinstance(meaning, Definition) else None) or name


def is_of_library(meaning: Meaning) -> bool:
    return isinstance(meaning, str) or (isinstance(meaning, Definition) and meaning.span is None)


_PUNCTUATION = frozenset({
    "langle_bracket", "rangle_bracket", "rangle_bracket_sub", "def_eq", "gets", "all_map_to", "maps_to", "set_in",
    "case_box", "case_arrow", "bullet_conj", "bullet_disj", "label_as",
})  # fmt: skip


def children(node: Node, role: str | None = None) -> list[Node]:
    """Return the children of a syntax tree without punctuation, or those with a role."""
    nodes = node.children_by_field_name(role) if role else node.named_children
    return [each for each in nodes if each.is_named and each.type not in _PUNCTUATION]


def bounds_among(node: Node, parts: Sequence[Node]) -> list[Node]:
    """Return the nodes that have the `intro` and the `set` of each name that a node binds."""
    if node.type in ("choose", "unbounded_quantification"):
        return [node]
    return [part for part in parts if part.type == "quantifier_bound"]


def child(node: Node, role: str) -> Node:
    return children(node, role)[0]


def name_of(node: Node) -> str:
    """Return the name in a declaration or a use. All spellings of a symbol give one name, which is no identifier."""
    if node.type == "operator_declaration":
        return name_of(child(node, "name"))
    return symbol_name(children(node)[0]) if node.type.endswith("_op_symbol") else text_of(node)


def symbol_name(node: Node) -> str:
    return f"\\{node.type}"
