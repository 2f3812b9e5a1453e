"""A normal form of translations, which is the same for all layouts and for the versions of `pcal`.

Each rule keeps the meaning, so translations with one normal form have the same states and the same fair runs.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

from tree_sitter import Node

_JUNCTIONS = {"conj_list": "and", "disj_list": "or", "land": "and", "lor": "or"}
_TRANSPARENT = ("parentheses", "conj_item", "disj_item")
_DECLARATIONS = ("variable_declaration", "constant_declaration")
_NOT_UNITS = ("header_line", "single_line", "double_line", "identifier", "extends", "module")
_LAYOUT = ("bullet_conj", "bullet_disj")
_TERMINATION = ('Termination==<>pc="Done"', 'Termination==<>\\Aself\\inProcSet:pc[self]="Done"')
_UNORDERED = ("Next", "Spec", "vars")
"""The order of the operands in these definitions depends on the version of `pcal`."""


class Form(NamedTuple):
    """The normal form of a syntax tree. `text` identifies it. Equal forms have corresponding `leaves`."""

    kind: str
    text: str
    parts: tuple[Form, ...] = ()
    leaves: tuple[Node, ...] = ()


def normal_units(tree: Node, rows: Container[int] | None = None) -> dict[str, Form]:
    """Return the declarations and definitions that begin in some rows. The key of a definition is its name."""
    units = dict[str, Form]()
    for node in _units(tree):
        if rows is not None and node.start_point[0] not in rows:
            continue
        if node.type in _DECLARATIONS:
            units.update((f"{node.type} {_text(name)}", _normal_form(name)) for name in node.named_children)
            continue
        name = node.child_by_field_name("name") if node.type == "operator_definition" else None
        form = _normal_form(node, is_unordered=name is not None and _text(name) in _UNORDERED)
        key = form.text if name is None or _text(name) in units else _text(name)
        units[key] = form
    if "Termination" in units and re.sub(r"[\s()]", "", _text(units["Termination"].leaves[0].parent)) in _TERMINATION:
        del units["Termination"]  # only some versions define it for an algorithm that cannot end
    return _inline_done_step(units)


def _units(tree: Node) -> Iterator[Node]:
    modules = [node for node in tree.named_children if node.type == "module"]
    for module in modules:
        modules += (node for node in module.named_children if node.type == "module")
        yield from (node for node in module.named_children if node.type not in _NOT_UNITS)


def _text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def _inline_done_step(units: dict[str, Form]) -> dict[str, Form]:
    """Earlier versions have the body of `Terminating` in `Next`."""
    if "Terminating" in units and "Next" in units:
        *head, body = units["Next"].parts
        if body.kind == "or" and any(part.text == "Terminating" for part in body.parts):
            done = units.pop("Terminating").parts[-1]
            parts = [done if part.text == "Terminating" else part for part in body.parts]
            units["Next"] = _compose(units["Next"].kind, [*head, _join("or", parts, is_unordered=True)])
    return units


def _normal_form(root: Node, *, is_unordered: bool = False) -> Form:
    nodes, child_counts = [root], list[int]()
    for node in nodes:
        children = () if node.type == "string" else [c for c in node.children if c.is_named and c.type not in _LAYOUT]
        nodes += children
        child_counts.append(len(children))
    forms, end = list[Form | None]([None] * len(nodes)), len(nodes)
    for index in reversed(range(len(nodes))):  # children first, without recursion
        parts = [form for form in forms[end - child_counts[index] : end] if form]
        end -= child_counts[index]
        forms[index] = _simplify(nodes[index], parts, is_unordered=is_unordered)
    assert forms[0] is not None
    return forms[0]


def _simplify(node: Node, parts: list[Form], *, is_unordered: bool) -> Form:
    kind, texts = node.type, [part.text for part in parts]
    if not parts:
        return Form(kind, _text(node) or kind, (), (node,))
    if kind in _TRANSPARENT and len(parts) == 1:
        return parts[0]
    if kind in _JUNCTIONS:
        return _join(_JUNCTIONS[kind], parts, is_unordered=is_unordered)
    if kind == "bound_infix_op" and parts[1].kind in _JUNCTIONS:
        return _join(_JUNCTIONS[parts[1].kind], [parts[0], parts[2]], is_unordered=is_unordered)
    if kind == "bound_infix_op" and texts[:2] == [f"bound_postfix_op({texts[2]} ')", "="]:
        return _unchanged([parts[2]])
    if kind == "bound_prefix_op" and parts[0].kind == "unchanged":
        return _unchanged(parts[1].parts[1:-1] if parts[1].kind == "tuple_literal" else parts[1:])
    if kind == "bound_op" and texts[0] == "Assert" and texts[-1].startswith('"Failure of assertion at '):
        return _compose(kind, parts[:-1])
    if kind == "if_then_else" and texts[0] == "TRUE":
        return parts[1]
    if kind == "case" and len(parts) == 1 and _is_start_of_only_process(node):
        return parts[0].parts[-1]
    if kind == "tuple_literal" and is_unordered and node.parent and node.parent.type == "operator_definition":
        parts = sorted(parts, key=lambda part: part.text)
    return _compose(kind, parts)


def _is_start_of_only_process(case: Node) -> bool:
    """Whether a CASE is that of `pc = [self \\in ProcSet |-> CASE self \\in S -> "label"]`."""
    equation = case.parent and case.parent.parent
    return "".join(_text(equation).split()).startswith("pc=[self\\inProcSet|->CASEself")


def _compose(kind: str, parts: Sequence[Form]) -> Form:
    text = f"{kind}({' '.join(part.text for part in parts)})"
    return Form(kind, text, tuple(parts), tuple(leaf for part in parts for leaf in part.leaves))


def _unchanged(variables: Sequence[Form]) -> Form:
    return _compose("UNCHANGED", sorted(variables, key=lambda variable: variable.text))


def _join(kind: str, operands: Sequence[Form], *, is_unordered: bool) -> Form:
    """Flatten a conjunction or a disjunction. A conjunction gets one `UNCHANGED`, at its end."""
    parts = [part for operand in operands for part in (operand.parts if operand.kind == kind else [operand])]
    if is_unordered or (kind == "or" and all(map(_is_name_of_action, parts))):
        parts.sort(key=lambda part: part.text)
    if kind == "and" and (unchanged := [name for part in parts if part.kind == "UNCHANGED" for name in part.parts]):
        parts = [*(part for part in parts if part.kind != "UNCHANGED"), _unchanged(unchanged)]
    return parts[0] if len(parts) == 1 else _compose(kind, parts)


def _is_name_of_action(form: Form) -> bool:
    return form.kind == "identifier_ref" or (form.kind == "bound_op" and [p.text for p in form.parts[1:]] == ["self"])
