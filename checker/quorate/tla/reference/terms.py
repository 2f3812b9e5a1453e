"""Syntax trees whose names are resolved."""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from tree_sitter import Node

from quorate.source import Span
from quorate.tla.effects.operators import EFFECTS
from quorate.tla.read.long_forms import ASSOCIATIVE, join_in_halves, links_of_long_chain
from quorate.tla.read.modules import text_of
from quorate.tla.reference.scopes import Constant, Definition, Instance, Scope, Slot, Variable, name_of
from quorate.tla.values.forms import ONLY_IN_LIBRARY

type Frame = tuple[Any, ...]
type Code = Callable[[Frame], Any]
type Path = list[tuple[str, Sequence[Term]]]
"""The names in `I(a)!Op(b)!2`, each with its arguments."""

_NAMES = ("identifier_ref", "nat_number_set", "int_number_set", "real_number_set")
_CALLS = ("bound_op", "bound_nonfix_op", "prefixed_op", "subexpression")
_SYMBOLS = ("infix_op_symbol", "prefix_op_symbol", "postfix_op_symbol")
_BINDERS = ("bounded_quantification", "set_map", "set_filter", "function_literal", "function_definition")
_PLAIN = (
    *("if_then_else", "finite_set_literal", "tuple_literal", "set_of_functions", "function_evaluation"),
    *("step_expr_or_stutter", "step_expr_no_stutter", "boolean_set", "string_set"),
)
_PUNCTUATION = frozenset({"langle_bracket", "rangle_bracket", "rangle_bracket_sub", "maps_to", "all_map_to", "def_eq"})
_BASES = {"binary_number": 2, "octal_number": 8, "hex_number": 16}
_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "f": "\f"}


@dataclass(eq=False, slots=True)
class Term:
    """`kind` is a construct of the grammar or a built-in operator. A binder's parts are its sets, and then its body.

    `detail` is a literal's value, a name's binding, or the names of fields. A use of a name keeps its `path`, and the
    `instances` on that path with their arguments.
    """

    kind: str
    node: Node
    scope: Scope
    parts: Sequence[Term] = ()
    detail: Any = None
    path: Path | None = None
    instances: Sequence[tuple[Instance, Sequence[Term]]] = ()
    codes: list[Code | None] = field(default_factory=lambda: [None, None])

    @property
    def span(self) -> Span:
        return self.scope.module.span(self.node)


def read_term(node: Node, scope: Scope) -> Term:
    kind, nodes = node.type, _operands(node)
    match kind:
        case "parentheses" | "label":
            return read_term(nodes[-1], scope)
        case _ if kind in _NAMES or kind in _CALLS or kind in _SYMBOLS:
            return resolve_name(_read_path(node, scope), node, scope)
        case "bound_infix_op" | "bound_prefix_op" | "bound_postfix_op":
            symbol = node.children_by_field_name("symbol")[0]
            if (
                (name := name_of(symbol)) in ASSOCIATIVE
                and not scope.find(name)
                and (links := links_of_long_chain(node))
            ):
                read = partial(read_term, scope=scope)
                return join_in_halves(links, read, lambda link, parts: resolve_name([(name, parts)], link, scope))
            nodes.remove(symbol)
            parts = [read_term(each, scope) for each in nodes]
            if symbol.type in ("times", "land", "lor") and nodes[0].type == kind and parts[0].kind == name:
                parts[:1] = parts[0].parts
            return resolve_name([(name, parts)], node, scope)
        case "prev_func_val":
            return resolve_name([("@", ())], node, scope)
        case "conj_list" | "disj_list":
            parts = [read_term(each.named_children[-1], scope) for each in nodes]
            return Term("\\land" if kind == "conj_list" else "\\lor", node, scope, parts)
        case "nat_number" if len(text_of(node)) < 100:
            return Term("literal", node, scope, detail=int(text_of(node)))
        case _ if kind in _BASES:
            return Term("literal", node, scope, detail=int(text_of(nodes[-1]), _BASES[kind]))
        case "boolean":
            return Term("literal", node, scope, detail=text_of(node) == "TRUE")
        case "string":
            text = re.sub(r"\\(.)", lambda match: _ESCAPES.get(match[1], match[1]), text_of(node)[1:-1])
            return Term("literal", node, scope, detail=text)
        case "record_literal" | "set_of_records":
            return Term(
                kind, node, scope, [read_term(each, scope) for each in nodes[1::2]], [*map(text_of, nodes[::2])]
            )
        case "record_value":
            return Term(
                "function_evaluation", node, scope, [read_term(nodes[0], scope), _field_literal(nodes[1], scope)]
            )
        case "let_in":
            return Term(kind, node, scope, [read_term(nodes[-1], scope.with_definitions(nodes[:-1]))])
        case "case":
            sides = [side for arm in nodes for side in arm.named_children if side.type != "case_arrow"]
            return Term(kind, node, scope, [read_term(each, scope) for each in sides])
        case "except":
            return Term(
                kind,
                node,
                scope,
                [read_term(nodes[0], scope), *(_read_except_clause(each, scope) for each in nodes[1:])],
            )
        case "choose" if len(nodes) > 2:
            return _read_binder(kind, node, scope, [nodes[:-1]], nodes[-1])
        case _ if kind in _BINDERS:
            bounds = [each.named_children for each in nodes if each.type == "quantifier_bound"]
            kind = {"bounded_quantification": nodes[0].type, "function_definition": "function_literal"}.get(kind, kind)
            return _read_binder(kind, node, scope, bounds, nodes[0 if kind == "set_map" else -1])
        case "fairness":
            return Term(kind, node, scope, [read_term(each, scope) for each in nodes], text_of(node).startswith("SF"))
        case _ if kind in _PLAIN:
            return Term(kind, node, scope, [read_term(each, scope) for each in nodes])
    return Term("unsupported", node, scope)


def resolve_name(path: Path, node: Node, scope: Scope) -> Term:
    """Return the term for a name with its arguments."""
    (name, arguments), *rest = path
    binding, instances = scope.find(name), []
    while isinstance(binding, Instance) and rest and len(arguments) == len(binding.parameters):
        instances.append((binding, arguments))
        (name, arguments), *rest = rest
        binding = binding.inner_scope.find(name, is_copy=True)
    for selector, _ in rest:
        binding = _select_subexpression(binding, selector) if isinstance(binding, Definition) else None
    kind = "unsupported"
    detail: object = binding
    match binding:
        case Definition():
            kind = "definition"
        case Slot(is_parameter=True):
            kind = "parameter"
        case Slot() | Variable() if not arguments:
            kind = "bound" if isinstance(binding, Slot) else "variable"
        case Constant(value) if value is not None:
            kind, detail = "literal", value
        case None if (
            not rest
            and (not name[0].islower() or name in EFFECTS)
            and (name not in ONLY_IN_LIBRARY or scope.module.in_library)
        ):
            kind = name
    return Term(kind, node, scope, arguments, detail, path, instances)


def operator_body(operator: Term, count: int) -> Term:
    """Return the body of an operator that is an argument. Its frame has `count` more slots, for its own arguments."""
    node, scope = operator.node, operator.scope
    if node.type == "lambda" and len(node.named_children) == count + 1:
        *parameters, body = node.named_children
        return read_term(body, scope.with_parameters([text_of(each) for each in parameters]))
    if operator.path is None or operator.parts:
        return Term("unsupported", node, scope)
    names = [f"#{scope.depth + each}" for each in range(count)]
    scope = scope.with_parameters(names)
    arguments = [resolve_name([(each, ())], node, scope) for each in names]
    return resolve_name([*operator.path[:-1], (operator.path[-1][0], arguments)], node, scope)


def _operands(node: Node) -> list[Node]:
    return [each for each in node.named_children if each.type not in _PUNCTUATION and not each.is_extra]


def _read_path(node: Node, scope: Scope) -> Path:
    if node.type in ("prefixed_op", "subexpression", "subexpr_prefix", "subexpr_component"):
        return [step for each in node.named_children for step in _read_path(each, scope)]
    if node.type in ("bound_op", "bound_nonfix_op"):
        name, *arguments = node.named_children
        return [(name_of(name), [read_term(each, scope) for each in arguments])]
    return [(text_of(node) if node.type == "subexpr_tree_nav" else name_of(node), ())]


def _select_subexpression(whole: Definition, selector: str) -> Definition | None:
    items = whole.node.named_children if whole.node.type in ("conj_list", "disj_list") else []
    if selector.isdecimal() and 1 <= int(selector) <= len(items):
        return Definition(whole.scope, whole.parameters, items[int(selector) - 1].named_children[-1])
    return whole if selector == ":" else None


def _read_binder(kind: str, node: Node, scope: Scope, bounds: list[list[Node]], body: Node) -> Term:
    patterns, sets = list[str | list[str]](), []
    for *introduced, _, domain in bounds:
        for each in introduced:
            patterns.append(text_of(each) if each.type == "identifier" else [*map(text_of, _operands(each))])
        sets += [read_term(domain, scope)] * len(introduced)
    return Term(kind, node, scope, [*sets, read_term(body, scope.with_bound(patterns))])


def _field_literal(node: Node, scope: Scope) -> Term:
    return Term("literal", node, scope, detail=text_of(node))


def _read_except_clause(node: Node, scope: Scope) -> Term:
    """Return a clause of `EXCEPT`: its keys, and then the new value, which has a slot for `@`."""
    keys = []
    for step in node.named_children[0].named_children:
        if step.type == "except_update_record_field":
            keys.append(_field_literal(step.named_children[0], scope))
        else:
            parts = [read_term(each, scope) for each in step.named_children]
            keys.append(parts[0] if len(parts) == 1 else Term("tuple_literal", step, scope, parts))
    return Term("update", node, scope, [*keys, read_term(node.named_children[-1], scope.with_bound(["@"]))])
