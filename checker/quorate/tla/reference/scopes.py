"""What each name means, after `EXTENDS`, `INSTANCE` and the settings of a configuration.

A term is evaluated in a *frame*: a tuple with a slot for each parameter and bound variable around it. The root module,
each `LET` and each instance with parameters add a slot that holds the values of their definitions.
"""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from tree_sitter import Node

from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.read.configuration import Setting
from quorate.tla.read.modules import Module, Modules, text_of
from quorate.tla.values.forms import Value

_SETS = {"nat_number_set": "Nat", "int_number_set": "Int", "real_number_set": "Real"}
_BUILT_IN = {"Naturals": "Nat", "Integers": "Nat Int", "Sequences": "Seq"}
"""Built-in names that a setting may replace, and whose way into a module is therefore followed."""


@dataclass(eq=False)
class Slot:
    """A parameter or a bound variable. In a pattern `<<a, b>>`, it has a position and the pattern's length."""

    index: int
    is_parameter: bool
    component: tuple[int, int] | None = None


@dataclass(eq=False)
class Variable:
    name: str


@dataclass(eq=False)
class Constant:
    value: Value | None


@dataclass(eq=False)
class Definition:
    """An operator or a function. Without a list of parameters, it is the right side of a substitution."""

    scope: Scope
    parameters: Sequence[str] | None
    node: Node


@dataclass(eq=False)
class InstanceVariable(Definition):
    """A variable of an instance. If no substitution is written for it, `node` is the name of the module."""

    name: str
    owner: Context

    @cached_property
    def key(self) -> str:
        """Its name in the new state of an `ENABLED` inside the instance, where it is a variable of its own."""
        return f"{id(self.owner)}!{self.name}"


@dataclass(eq=False)
class Instance:
    scope: Scope
    parameters: Sequence[str]
    node: Node

    @cached_property
    def inner_scope(self) -> Scope:
        outer = self.scope.with_parameters(self.parameters).with_definitions(()) if self.parameters else self.scope
        name, *pairs = self.node.named_children
        given = {name_of(each.children[0]): each.children[-1] for each in pairs}
        return Context(outer.context.names, outer, {"": name, **given}).scope(text_of(name))


type Binding = Slot | Variable | Constant | Definition | Instance
type Entry = Binding | Scope | None


@dataclass(eq=False)
class Scope:
    """The names at a place, where frames have `depth` slots. An entry that is a scope says to look there.

    `copies` are the names that come from a `LOCAL INSTANCE`. TLC exports `recursive` names even if they are local.
    """

    module: Module
    context: Context
    depth: int
    parent: Scope | None
    entries: dict[str, Entry] = field(default_factory=dict)
    exported: dict[str, Entry] = field(default_factory=dict)
    copies: set[str] = field(default_factory=set)
    recursive: set[str] = field(default_factory=set)

    def find(self, name: str, *, is_copy: bool = False) -> Binding | None:
        """Return the meaning of a name, or None if it is built in or unknown. The `Op` of `I!Op` is a copy."""
        scope = self
        while name not in scope.entries and scope.parent:
            scope = scope.parent
        if isinstance(entry := scope.entries.get(name), Scope):
            return entry.find(name)
        is_copy |= self.module.in_library or (name in scope.copies and scope is not self.context.names.root)
        return self.context.names.apply_settings(name, entry, is_copy)

    def with_parameters(self, names: Sequence[str]) -> Scope:
        inner = Scope(self.module, self.context, self.depth + len(names), self)
        inner.entries.update((name, Slot(index, True)) for index, name in enumerate(names, self.depth))
        return inner

    def with_bound(self, patterns: Sequence[str | list[str]]) -> Scope:
        inner = Scope(self.module, self.context, self.depth + len(patterns), self)
        for index, pattern in enumerate(patterns, self.depth):
            if isinstance(pattern, str):
                inner.entries[pattern] = Slot(index, False)
            else:
                inner.entries.update((name, Slot(index, False, (i, len(pattern)))) for i, name in enumerate(pattern))
        return inner

    def with_definitions(self, units: Iterable[Node]) -> Scope:
        inner = Scope(self.module, self.context, self.depth + 1, self)
        for unit in units:
            inner.add_unit(unit)
        return inner

    def add_unit(self, unit: Node, *, is_local: bool = False) -> None:
        """Adds what a unit of a module or of a `LET` declares or defines."""
        parts = unit.named_children
        named = unit.child_by_field_name("name")
        new: dict[str, Entry] = {}
        match unit.type:
            case "local_definition":
                self.add_unit(parts[0], is_local=True)
            case "extends":
                for each in parts:
                    self._import_names(self.context.scope(text_of(each)).exported, is_local)
            case "instance":
                inner = Instance(self, (), unit).inner_scope
                self._import_names(
                    {k: v for k, v in inner.exported.items() if k not in inner.context.declared}, is_local
                )
            case "constant_declaration" | "variable_declaration":
                new = {name: self.context.declare(name, unit) for name in map(name_of, parts)}
            case "operator_definition" | "module_definition" if named:
                parameters = [name_of(each) for each in unit.children_by_field_name("parameter") if each.is_named]
                kind = Definition if unit.type == "operator_definition" else Instance
                new[name_of(named)] = kind(self, parameters, parts[-1])
            case "function_definition" if named:
                new[name_of(named)] = Definition(self, (), unit)
            case "module" if named:
                self.context.enclosing[name_of(named)] = self._enclose(unit, named)
            case "recursive_declaration":
                self.recursive.update(map(name_of, parts))
            case "assumption" | "theorem" if named:
                new[name_of(named)] = Definition(self, (), parts[2])
        if unit.type == "assumption" and unit.children[0].type != "AXIOM":
            self.context.assumptions.append((self, parts[-1]))
        self.entries.update(new)
        if not is_local or new.keys() <= self.recursive:
            self.exported.update(new)

    def _enclose(self, module: Node, named: Node) -> Scope:
        """Return the names that a nested module sees. Raises Unsupported if one could hide a built-in operator."""
        known: dict[str, Entry] = dict.fromkeys([*self.entries, *self.recursive], self)
        own = self.recursive | {name for name, entry in self.entries.items() if not is_from_library(entry)}
        if re.search(r"\b(EXTENDS|INSTANCE)\b", text_of(module)) and (both := own & {*self.context.names.built_in}):
            message = f"this module within a module may take a standard operator that is also defined: `{min(both)}`"
            hint = f"rename that definition, or move the module to `{text_of(named)}.tla`"
            raise Unsupported(message, self.module.span(named), hint)
        return Scope(self.module, self.context, self.depth, self.parent, known)

    def _import_names(self, offered: dict[str, Entry], is_local: bool) -> None:
        if is_local:
            self.copies |= offered.keys() - self.entries.keys()
        for table in (self.entries,) if is_local else (self.entries, self.exported):
            for name, entry in offered.items():
                if name not in table or (is_from_library(table[name]) and not is_from_library(entry)):
                    table[name] = entry


class Context:
    """The root module or an instance, together with the modules that it extends.

    The `substitutions` of an instance also have the name of its module, under the empty key.
    For each nested module, `enclosing` has the names that exist where it stands.
    """

    def __init__(self, names: Names, outer: Scope | None, substitutions: dict[str, Node]) -> None:
        self.names, self._outer, self._substitutions = names, outer, substitutions
        self.declared: dict[str, Entry] = {}
        self.assumptions: list[tuple[Scope, Node]] = []
        self.enclosing: dict[str, Scope] = {}
        self._scopes: dict[str, Scope] = {}

    @property
    def has_instance_variables(self) -> bool:
        return any(isinstance(each, InstanceVariable) for each in self.declared.values())

    @property
    def substitutes(self) -> bool:
        """Whether it is an instance with variables, or is written within one."""
        return self._outer is not None and (self.has_instance_variables or self._outer.context.substitutes)

    def scope(self, name: str) -> Scope:
        if name not in self._scopes:
            module = self.names.modules.by_name[name]
            outer = self._outer
            enclosing = outer.context.enclosing.get(name) if outer else None
            scope = self._scopes[name] = Scope(module, self, outer.depth if outer else 1, enclosing)
            for unit in () if name in ("Naturals", "Integers", "Sequences") else module.node.named_children:
                scope.add_unit(unit)
            scope.exported.update(dict.fromkeys(_BUILT_IN.get(name, "").split()))
        return self._scopes[name]

    def declare(self, name: str, unit: Node) -> Entry:
        outer = self._outer
        given = self._substitutions.get(name)
        is_variable = unit.type == "variable_declaration"
        new: Entry
        if outer is None:
            new = Variable(name) if is_variable else Constant(None)
        elif is_variable:
            new = InstanceVariable(outer, None, given or self._substitutions[""], name, self)
        else:
            new = Definition(outer, None, given) if given else outer
        return self.declared.setdefault(name, new)


class Names:
    """The scope of the `root` module, and the settings that replace meanings."""

    def __init__(self, modules: Modules, settings: Iterable[Setting], built_in: Collection[str]) -> None:
        self.modules, self.built_in = modules, built_in
        self._settings: dict[str, list[Setting]] = {}
        for each in settings:
            self._settings.setdefault(each.name.text, []).insert(0, each)
        self.root = Context(self, None, {}).scope(modules.root.name)
        self._separate_context = Context(self, None, {})

    def apply_settings(self, name: str, binding: Binding | None, is_copy: bool) -> Binding | None:
        for setting in self._settings.get(name, ()):
            if (is_copy and not setting.module) or not self._applies(setting, binding):
                continue
            if (word := setting.replacement) is None:
                return Constant(setting.value)
            other = self.root.entries.get(word.text)
            if other is None or isinstance(other, Scope):
                raise BadConfiguration(f"`{word.text}` is not defined", word.span, "define it in the module")
            return self.root.find(word.text) if other is not binding else other
        return binding

    def _applies(self, setting: Setting, binding: Binding | None) -> bool:
        """Return whether a setting replaces this binding.

        A setting replaces a definition in all its uses. The translation refuses it if there are copies.
        """
        if setting.module and setting.module not in self.modules.by_name:
            return False
        meant = (self._separate_context.scope(setting.module) if setting.module else self.root).entries.get(
            setting.name.text
        )
        if isinstance(meant, Definition) and isinstance(binding, Definition):
            return binding.node == meant.node
        return binding is meant or (isinstance(meant, Constant) and isinstance(binding, Constant))


def is_from_library(entry: Entry) -> bool:
    return entry is None or (isinstance(entry, Definition) and entry.scope.module.in_library)


def name_of(node: Node) -> str:
    """Return an identifier, or a backslash and the grammar's name of a symbol. So all spellings are one name."""
    if node.type in ("identifier", "identifier_ref"):
        return text_of(node)
    if node.type == "operator_declaration":
        return name_of(node.children_by_field_name("name")[0])
    if node.type.endswith("_op_symbol"):
        return name_of(node.children[0])
    return _SETS.get(node.type) or "\\" + node.type
