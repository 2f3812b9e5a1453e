"""TLA+ lets no parameter, bound name or definition of `LET` hide a name that is declared before it."""

from collections import ChainMap
from collections.abc import Iterable, Mapping

from tree_sitter import Node

from quorate.tla.errors import BadModule
from quorate.tla.read.long_forms import distinct_parts
from quorate.tla.read.modules import PROOF_NODE_TYPES, Module, Modules, text_of
from quorate.tla.resolve.missing_operators import omitted_operators
from quorate.tla.resolve.scopes import bounds_among, child, children, name_of

_Names = dict[str, str]
"""Each name with the words for its origin."""

_DEFINITIONS = ("operator_definition", "function_definition", "module_definition")
_STABLE = ("Naturals", "Integers", "Sequences", "FiniteSets", "Bags", "TLC")
"""The names in the other modules of the library depend on their version."""


class ShadowingCheck:
    """Looks for names that hide others.

    Like SANY, it reads each module from top to bottom, also the definitions that the model does not use.
    """

    def __init__(self, modules: Modules, built_in: Mapping[str, Iterable[str]]) -> None:
        self._modules = modules
        self._built_in = {**built_in, "Naturals": ("Nat",)}
        self._exports: dict[str, tuple[_Names, _Names]] = {}

    def check_modules(self) -> None:
        """Raise BadModule for the first name that hides another."""
        for name in self._modules.by_name:
            self._exports_of(name)

    def _exports_of(self, name: str) -> tuple[_Names, _Names]:
        """Return the names that `INSTANCE` gets from a module, and the further names that `EXTENDS` gets."""
        if name not in self._exports:
            self._exports[name] = self._read_module(self._modules.by_name[name])
        return self._exports[name]

    def _read_module(self, module: Module) -> tuple[_Names, _Names]:
        if module.in_library:  # only its own names, because it extends other modules than TLC's copy does
            names = [name_of(child(each, "name")) for each in children(module.node) if each.type in _DEFINITIONS]
            names += *self._built_in.get(module.name, ()), *omitted_operators(module.name)
            return dict.fromkeys(names if module.name in _STABLE else (), f"in `{module.name}`"), {}
        public, parameters, private = _Names(), _Names(), _Names()
        visible = ChainMap(public, parameters, private)
        for whole in children(module.node):
            unit, target = (children(whole)[0], private) if whole.type == "local_definition" else (whole, public)
            _check_names(module, unit, visible)
            match unit.type:
                case "extends":
                    for defined, declared in (self._exports_of(text_of(each)) for each in children(unit)):
                        public |= defined
                        parameters |= declared
                case "instance":
                    target |= self._exports_of(text_of(children(unit)[0]))[0]
                case "constant_declaration" | "variable_declaration":
                    parameters |= _origins(module, children(unit))
                case "module_definition" if target is public:
                    parameters |= _origins(module, children(unit, "name"))
                case "recursive_declaration":
                    public |= _origins(module, children(unit))
                case kind if kind != "module":
                    target |= _origins(module, children(unit, "name"))
        return public, parameters


def _origins(module: Module, names: Iterable[Node]) -> _Names:
    return {name_of(each): f"at {module.span(each).place}" for each in names}


def _declare_names(module: Module, names: Iterable[Node], visible: ChainMap[str, str]) -> ChainMap[str, str]:
    """Return the visible names with some new ones. Raises BadModule if one is already declared."""
    inner = visible.new_child()
    for name in names:
        if origin := inner.get(name_of(name)):
            raise BadModule(f"`{text_of(name)}` is already declared {origin}", module.span(name), "rename one of them")
        inner |= _origins(module, [name])
    return inner


def _check_names(module: Module, node: Node, visible: ChainMap[str, str]) -> None:
    if node.type in PROOF_NODE_TYPES or node.type == "module" or not (parts := children(node)):
        return
    if node.type in ("tuple_literal", "finite_set_literal"):
        parts = distinct_parts(node)
    if node.type == "let_in":
        announced = set[str]()
        for part in parts[:-1]:
            _check_names(module, part, visible)
            names = children(part, None if part.type == "recursive_declaration" else "name")
            visible = _declare_names(module, (each for each in names if name_of(each) not in announced), visible)
            announced.update(map(name_of, names if part.type == "recursive_declaration" else ()))
        return _check_names(module, parts[-1], visible)
    bounds = bounds_among(node, parts)
    sets = [among for each in bounds for among in children(each, "set")]
    names = [name for each in bounds for intro in children(each, "intro") for name in children(intro) or [intro]]
    names += parts[:-1] if node.type == "lambda" else children(node, "parameter") if node.type in _DEFINITIONS else ()
    inner = _declare_names(module, names, visible) if names else visible
    if node.type in _DEFINITIONS:  # a parameter cannot have its name, but a bound name in an operator can
        _declare_names(module, names, ChainMap(_origins(module, children(node, "name"))))
    if node.type == "function_definition":
        inner |= _origins(module, children(node, "name"))
    for part in sets:
        _check_names(module, part, visible)
    for part in (each for each in parts if each not in bounds and each not in sets):
        _check_names(module, part, inner)
