"""Warnings about names and indentation for which TLC's parser, SANY, refuses a module, and its lint for fields.

The model finds a name anywhere in its module, has the standard operators built in, and reads only the definitions that
it needs. This pass reads each of the user's modules from top to bottom, as SANY does. It ignores proofs.
"""

import re
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from tree_sitter import Node

from quorate.source import Diagnostic, Severity, did_you_mean
from quorate.support.plurals import count
from quorate.tla.read.long_forms import distinct_parts
from quorate.tla.read.modules import PROOF_NODE_TYPES, Module, Modules, text_of
from quorate.tla.read.parsing import locate_byte
from quorate.tla.resolve.missing_operators import omitted_operators
from quorate.tla.resolve.scopes import bounds_among, child, children, name_of, symbol_name


@dataclass(frozen=True)
class _Declaration:
    """For each parameter, the number of arguments that it takes, or None if unknown. An instance has `members`."""

    arities: tuple[int, ...] | None = ()
    members: _Exports | None = None


@dataclass
class _Exports:
    """`INSTANCE` gets the `definitions` of a module, and `EXTENDS` also gets its `parameters`."""

    definitions: dict[str, _Declaration] = field(default_factory=dict)
    parameters: dict[str, _Declaration] = field(default_factory=dict)


type _Visible = ChainMap[str, _Declaration]

_VALUE, _UNARY, _BINARY = _Declaration(), _Declaration((0,)), _Declaration((0, 0))
_ANY_ARITY = _Declaration(None)
_ANY_NAME = "…"
"""A module with this entry may have any further name."""


def _symbols(names: str, declaration: _Declaration = _BINARY) -> dict[str, _Declaration]:
    return {f"\\{name}": declaration for name in names.split()}


_LANGUAGE = {
    **_symbols("lnot powerset union domain prime unchanged enabled always eventually", _UNARY),
    **_symbols("land lor implies iff equiv eq neq in notin subseteq cup cap setminus times cdot leads_to plus_arrow"),
}
_BUILT_IN = {
    "Naturals": {"Nat": _VALUE, **_symbols("plus minus mul pow div mod lt gt leq geq dots_2")},
    "Integers": {"Int": _VALUE, "\\negative": _UNARY},
    "Sequences": {
        **dict.fromkeys(("Seq", "Len", "Head", "Tail"), _UNARY),
        **dict.fromkeys(("Append", "\\circ"), _BINARY),
        "SubSeq": _Declaration((0, 0, 0)),
        "SelectSeq": _Declaration((0, 1)),
    },
    "FiniteSets": {"Cardinality": _UNARY},
    "TLC": {"Assert": _BINARY, "ToString": _UNARY, **_symbols("map_to compose")},
    "TLAPS": {_ANY_NAME: _ANY_ARITY},
}
"""The names of the library that are neither in its files nor `omitted_operators`."""
_DEFINING_MODULES = {
    **{name: module for module, names in _BUILT_IN.items() for name in names},
    **dict.fromkeys(("Print", "PrintT", "Permutations", "SortSeq", *omitted_operators("TLC")), "TLC"),
    "IsFiniteSet": "FiniteSets",
}
_WITHOUT_BASES = frozenset({
    "Naturals", "Sequences", "TLAPS", "Randomization", "Json", "CSV", "SVG", "GraphViz", "Toolbox", "HTML", "IOUtils",
    "Apalache", "CBOR", "DifferentialEquations",
})  # fmt: skip
"""TLC's copies of these modules extend nothing, unlike those of the library."""
_PARTLY_KNOWN = ("Theorems", "Induction")
"""The library lacks the names of the modules that end like this, and their bases depend on their version."""
_ANYTHING = dict.fromkeys(_DEFINING_MODULES, _ANY_ARITY)

_NUMBER_SETS = {"nat_number_set": "Nat", "int_number_set": "Int", "real_number_set": "Real"}
_NAMES = frozenset({
    "identifier_ref", "prev_func_val", "infix_op_symbol", "prefix_op_symbol", "postfix_op_symbol", *_NUMBER_SETS,
})  # fmt: skip
_CALLS = ("bound_op", "bound_nonfix_op")
_DEFINITIONS = ("operator_definition", "function_definition", "module_definition")
_LISTS_OF_NAMES = ("constant_declaration", "variable_declaration", "recursive_declaration")
_UNITS_WITH_NAMES = (*_LISTS_OF_NAMES, *_DEFINITIONS, "assumption", "theorem")


def find_scope_mistakes(modules: Modules) -> list[Diagnostic]:
    """Returns the warnings about the user's modules, in the order of their places."""
    check = _ScopeCheck(modules)
    for name, module in modules.by_name.items():
        if not module.in_library:
            check.exports_of(name)
    suspects = (warning for fields, warning in check.suspect_fields if fields not in check.meant_fields)
    return sorted([*check.warnings.values(), *suspects], key=lambda warning: warning.order)


class _ScopeCheck:
    """Reads each module once.

    `suspect_fields` has the warnings about fields that are also names, each with the fields of its record. It does not
    apply if those are among the `meant_fields`, as those of a record that has a name in a value are.
    """

    def __init__(self, modules: Modules) -> None:
        self._modules = modules
        self._exports: dict[str, _Exports] = {}
        self.warnings: dict[tuple[str, str], Diagnostic] = {}
        self.suspect_fields: list[tuple[frozenset[str], Diagnostic]] = []
        self.meant_fields: set[frozenset[str]] = set()
        self.variables: set[str] = set()

    def exports_of(self, name: str) -> _Exports:
        if name not in self._exports:
            module = self._modules.by_name[name]
            if module.is_nested:
                self._exports[name] = _Exports({**_ANYTHING})
            elif module.in_library:
                self._exports[name] = self._read_library(module)
            else:
                self._exports[name] = _ModuleCheck(module, self).read_units()
        return self._exports[name]

    def read_nested(self, node: Node, around: _Visible) -> None:
        module = self._modules.by_name[text_of(child(node, "name"))]
        if module.node == node:
            self._exports[module.name] = _ModuleCheck(module, self).read_units(around)

    def is_user_module(self, name: str) -> bool:
        return not self._modules.by_name[name].in_library

    def _read_library(self, module: Module) -> _Exports:
        names = {**_BUILT_IN.get(module.name, {}), **dict.fromkeys(omitted_operators(module.name), _ANY_ARITY)}
        for unit in children(module.node):
            if unit.type in _DEFINITIONS:
                names[name_of(child(unit, "name"))] = _declaration_of(unit)
            elif unit.type == "extends" and module.name not in _WITHOUT_BASES:
                for base in children(unit):
                    names |= self.exports_of(text_of(base)).definitions
        return _Exports(_ANYTHING | names if module.name.endswith(_PARTLY_KNOWN) else names)


class _ModuleCheck:
    """Reads one module of the user, and adds its warnings to those of the whole check."""

    def __init__(self, module: Module, check: _ScopeCheck) -> None:
        self._module, self._check = module, check

    def read_units(self, around: Mapping[str, _Declaration] = _LANGUAGE) -> _Exports:
        exports, private = _Exports(), {**around}
        visible = ChainMap(exports.definitions, exports.parameters, private)
        units = children(self._module.node)
        for unit in units:
            match unit.type:
                case "extends":
                    # As in SANY, the first of the user's modules that defines a name gives it its meaning.
                    for name in sorted(map(text_of, reversed(children(unit))), key=self._check.is_user_module):
                        base = self._check.exports_of(name)
                        exports.definitions |= base.definitions
                        exports.parameters |= base.parameters
                case "constant_declaration" | "variable_declaration":
                    exports.parameters |= _declarations_of(children(unit))
                    self._check.variables.update(
                        map(name_of, children(unit) if unit.type == "variable_declaration" else ())
                    )
                case "module":
                    self._check.read_nested(unit, visible)
                case "local_definition":
                    private |= self._read_unit(children(unit)[0], visible)
                case _:
                    exports.definitions |= self._read_unit(unit, visible)
        self._check_recursive_declarations(units)
        return exports

    def _read_unit(self, unit: Node, visible: _Visible) -> Mapping[str, _Declaration]:
        """Checks a unit of the module or of a `LET`, and returns the names that it adds."""
        names = children(unit, "name")
        match unit.type:
            case "recursive_declaration":
                return _declarations_of(children(unit))
            case "instance":
                return self._read_instance(unit, visible).definitions
            case "module_definition":
                inner = visible.new_child(_declarations_of(children(unit, "parameter")))
                members = self._read_instance(child(unit, "definition"), inner)
                return {name_of(names[0]): _Declaration(_declaration_of(unit).arities, members)}
            case "operator_definition":
                defined = {name_of(names[0]): _declaration_of(unit)}
                # `RECURSIVE` does not say which parameters are operators, but the definition's own calls know.
                announced = defined if name_of(names[0]) in visible else {}
                inner = visible.new_child(announced | _declarations_of(children(unit, "parameter")))
                self._check_expression(child(unit, "definition"), inner)
                return defined
            case "function_definition":
                self._check_parts(unit, visible, names)
                return _declarations_of(names)
            case "assumption" | "theorem":
                self._check_parts(unit, visible)
                return _declarations_of(names)
        return {}

    def _read_instance(self, instance: Node, visible: _Visible) -> _Exports:
        name, *substitutions = children(instance)
        exports = self._check.exports_of(text_of(name))
        given = {name_of(children(each)[0]): children(each)[-1] for each in substitutions}
        for parameter, declaration in exports.parameters.items():
            if parameter in given:
                self._check_argument(given[parameter], len(declaration.arities or ()), visible)
            elif parameter not in visible and _ANY_NAME not in visible:
                what = "an operator" if parameter.startswith("\\") else f"`{parameter}`"
                hint = "declare it before this `INSTANCE`, or substitute it with `WITH`"
                self._warn(name, f"`{text_of(name)}` needs {what}, which is not defined here", hint)
        return exports

    def _check_recursive_declarations(self, units: Sequence[Node]) -> None:
        """Warn unless each operator after `RECURSIVE` has a later definition with as many parameters."""
        announced: dict[str, Node] = {}
        for unit in map(_strip_local, units):
            if unit.type == "recursive_declaration":
                announced |= {name_of(operator): operator for operator in children(unit)}
            elif unit.type in _DEFINITIONS and (operator := announced.pop(name_of(child(unit, "name")), None)):
                number = len(children(unit, "parameter"))
                if number != _count_placeholders(operator):
                    message = f"`{text_of(operator)}` is defined with {count(number, 'parameter')}"
                    self._warn(operator, message, "write one `_` for each parameter")
        for operator in announced.values():
            message = f"no definition of `{text_of(operator)}` follows this `RECURSIVE`"
            self._warn(operator, message, "move `RECURSIVE` before the definition, or delete it")

    # --- expressions --------------------------------------------------------------------------------

    def _check_expression(self, node: Node, visible: _Visible) -> None:
        match node.type:
            case kind if kind in _NAMES or kind in _CALLS:
                name, arguments = _split_call(node)
                self._check_call(name, self._look_up(name, visible), arguments, visible)
            case "bound_infix_op" | "bound_prefix_op" | "bound_postfix_op":
                for part in node.named_children:
                    if part == node.child_by_field_name("symbol"):
                        self._look_up(part, visible)
                    else:
                        self._check_expression(part, visible)
            case "prefixed_op" | "subexpression":
                self._check_path(node, visible, is_operator=False)
            case "let_in":
                inner = visible.new_child()
                for unit in children(node, "definitions"):
                    inner |= self._read_unit(unit, inner)
                self._check_recursive_declarations(children(node, "definitions"))
                self._check_expression(child(node, "expression"), inner)
            case "lambda":
                *parameters, body = children(node)
                self._check_expression(body, visible.new_child(_declarations_of(parameters)))
            case "assume_prove" | "inner_assume_prove":
                inner = visible.new_child()
                for part in children(node):
                    self._check_expression(part, inner)
                    if part.type == "new":
                        inner |= _declarations_of(
                            [x for x in children(part) if x.type in ("identifier", "operator_declaration")]
                        )
            case "except_update":
                path, value = children(node)
                self._check_expression(path, visible)
                self._check_expression(value, visible.new_child({"@": _VALUE}))
            case "record_value":
                self._check_expression(children(node)[0], visible)
            case "record_literal" | "set_of_records":
                first_fields: dict[str, Node] = {}
                for name in children(node)[::2]:
                    if first_fields.setdefault(text_of(name), name) != name:
                        self._warn(name, f"the field `{text_of(name)}` is given twice", "delete one of them")
                self._check_fields(node, first_fields, visible)
                self._check_parts(node, visible)
            case "label":
                self._check_expression(children(node)[-1], visible)
            case "conj_item" | "disj_item":
                self._check_indentation(node)
                self._check_parts(node, visible)
            case kind if kind not in (
                "except_update_record_field",
                "operator_declaration",
                "string",
                "nat_number",
                *PROOF_NODE_TYPES,
            ):
                self._check_parts(node, visible)

    def _check_fields(self, record: Node, fields: Mapping[str, Node], visible: _Visible) -> None:
        """Note each `[name |-> 1]` that may be meant as `name :> 1`, because the module has that name.

        The names of variables are usual fields, as in a trace or on the stack of PlusCal.
        """
        if record.type == "set_of_records" or any(map(_has_name, children(record)[1::2])):
            self._check.meant_fields.add(frozenset(fields))
            return
        for name, node in fields.items():
            if name not in self._check.variables and any(name in of_module for of_module in visible.maps[-3:]):
                message = f'this field is the string "{name}", and not the value of `{name}`'
                hint = f"for that value as a key, write `{name} :> …`; otherwise rename the field"
                warning = Diagnostic("Q1158", message, self._module.span(node), hint, severity=Severity.WARNING)
                self._check.suspect_fields.append((frozenset(fields), warning))

    def _check_indentation(self, item: Node) -> None:
        """Warn unless all of an item is right of its bullet. Our parser also takes an `ELSE` or a bracket below it."""
        _, column = locate_byte(self._module.text.code, item.start_byte)
        if found := re.search(rf"\n {{0,{column}}}(\w+|\S)", text_of(item)):
            self._warn(item.children[0], f"`{found[1]}` is not to the right of this bullet", "indent its line further")

    def _check_parts(self, node: Node, visible: _Visible, defined: Sequence[Node] = ()) -> None:
        """Check the parts of a node.

        The names that it binds or has `defined` are visible in its parts, but not in the sets of its bounds.
        """
        parts = distinct_parts(node)
        bounds = bounds_among(node, parts)
        patterns = [pattern for bound in bounds for pattern in children(bound, "intro")]
        sets = [among for bound in bounds for among in children(bound, "set")] if patterns else []
        names = [*defined, *(name for pattern in patterns for name in children(pattern) or [pattern])]
        inner = visible.new_child(_declarations_of(names)) if names else visible
        for among in sets:
            self._check_expression(among, visible)
        for part in parts:
            if part not in bounds and part not in sets:
                self._check_expression(part, inner)

    def _check_call(self, name: Node, callee: _Declaration, arguments: Sequence[Node], visible: _Visible) -> None:
        arities = callee.arities
        if arities is not None and len(arities) != len(arguments):
            message = f"`{text_of(name)}` takes {count(len(arities), 'argument')}, but has {len(arguments)} here"
            self._warn(name, message, "correct the call")
            arities = None
        for position, argument in enumerate(arguments):
            self._check_argument(argument, None if arities is None else arities[position], visible)

    def _check_argument(self, node: Node, arity: int | None, visible: _Visible) -> None:
        """Checks an argument for a parameter that takes `arity` arguments itself, if that number is known."""
        if arity != 0 and node.type in _NAMES:
            arities = self._look_up(node, visible).arities
            actual = None if arities is None else len(arities)
        elif arity != 0 and node.type in ("prefixed_op", "subexpression"):
            self._check_path(node, visible, is_operator=True)
            actual = None
        else:
            self._check_expression(node, visible)
            actual = len(children(node)) - 1 if node.type == "lambda" else 0
        if arity is not None and actual not in (None, arity):
            wanted = f"an operator with {count(arity, 'parameter')}" if arity else "a value"
            self._warn(node, f"this argument must be {wanted}", "correct the call")

    def _check_path(self, node: Node, visible: _Visible, *, is_operator: bool) -> None:
        """Checks `I(a)!J!Op(b)`. After the first name that is not an instance, the path selects a subexpression."""
        prefix, last = children(node)
        steps = [*((children(step) or [step])[0] for step in children(prefix)), last]
        names: Mapping[str, _Declaration] | None = visible
        for step in steps:
            name, arguments = _split_call(step)
            callee = _ANY_ARITY
            if names is visible and name.type in _NAMES:
                callee = self._look_up(name, visible)
            elif names is not None and name.type in _NAMES:
                callee = names.get(_name_of_use(name), _ANY_ARITY)
                if _name_of_use(name) not in names and _ANY_NAME not in names:
                    hint = did_you_mean(text_of(name), names) or "define it in that module, without `LOCAL`"
                    self._warn(name, f"the instance has no definition `{text_of(name)}`", hint)
            is_call = not is_operator and (step is last or callee.members is not None)
            self._check_call(name, callee if is_call else _ANY_ARITY, arguments, visible)
            names = callee.members.definitions if callee.members else None

    # --- warnings -----------------------------------------------------------------------------------

    def _look_up(self, use: Node, visible: _Visible) -> _Declaration:
        """Returns the declaration of a name or a symbol. Warns if it has none."""
        name = _name_of_use(use)
        if (declaration := visible.get(name)) is not None:
            return declaration
        text = text_of(use)
        place = next(_declarations_around(use, name), None)
        if place is not None and place.type == "operator_definition" and place.start_byte <= use.start_byte:
            placeholders = ", ".join("_" for _ in children(place, "parameter"))
            announced = f"{text}({placeholders})" if placeholders and use.type == "identifier_ref" else text
            announced = f"_ {text} _" if name.startswith("\\") and placeholders == "_, _" else announced
            message = f"`{text}` is used in its own definition"
            self._warn(use, message, f"write `RECURSIVE {announced}` before the definition")
        elif place is not None:
            message = f"`{text}` is used before its declaration in line {self._module.span(place).line}"
            self._warn(use, message, "move the declaration up; operators that call each other need `RECURSIVE`")
        elif home := _DEFINING_MODULES.get(name):
            message = f"`{text}` is defined in `{home}`, which `{self._module.name}` does not extend"
            self._warn(use, message, f"add `{home}` to `EXTENDS`", subject=home)
        elif _ANY_NAME not in visible:
            hint = did_you_mean(text, visible) or "define it before this place, or extend the module that has it"
            self._warn(use, f"`{text}` is not defined here", "use it only in `EXCEPT`" if name == "@" else hint)
        return _ANY_ARITY

    def _warn(self, node: Node, message: str, hint: str, subject: str = "") -> None:
        """Keeps the first warning of the module about each subject, which by default is the message."""
        key = self._module.name, subject or message
        if key not in self._check.warnings:
            message = f"{message}, so TLC refuses the module"
            span = self._module.span(node)
            self._check.warnings[key] = Diagnostic("Q1120", message, span, hint, severity=Severity.WARNING)


def _has_name(node: Node) -> bool:
    return node.type in _NAMES or any(map(_has_name, node.named_children))


def _name_of_use(use: Node) -> str:
    return _NUMBER_SETS.get(use.type) or (name_of(use) if use.type in _NAMES else symbol_name(use))


def _split_call(node: Node) -> tuple[Node, list[Node]]:
    """Returns the operator and the arguments. A plain name has none."""
    name, *arguments = children(node) if node.type in _CALLS else [node]
    return name, arguments


def _count_placeholders(name: Node) -> int:
    return sum(part.type == "placeholder" for part in name.named_children)


def _declarations_of(names: Sequence[Node]) -> dict[str, _Declaration]:
    """Returns the declarations for names such as `x` and `F(_, _)`."""
    return {name_of(name): _Declaration((0,) * _count_placeholders(name)) for name in names}


def _declaration_of(definition: Node) -> _Declaration:
    return _Declaration(tuple(map(_count_placeholders, children(definition, "parameter"))))


def _strip_local(unit: Node) -> Node:
    return children(unit)[0] if unit.type == "local_definition" else unit


def _declarations_around(use: Node, name: str) -> Iterator[Node]:
    """Yields the units that declare a name in each `LET` around a use, and in its module."""
    ancestor = use.parent
    while ancestor is not None:
        for unit in map(_strip_local, children(ancestor) if ancestor.type in ("let_in", "module") else ()):
            if unit.type not in _UNITS_WITH_NAMES:
                continue
            if name in map(name_of, children(unit, None if unit.type in _LISTS_OF_NAMES else "name")):
                yield unit
        ancestor = ancestor.parent
