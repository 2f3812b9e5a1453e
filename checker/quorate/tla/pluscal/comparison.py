"""A normal form of translations, which is the same for all layouts and for the versions of `pcal`.

Each rule keeps the meaning. It also keeps the order of evaluation where a guard can prevent an error.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from typing import NamedTuple

from tree_sitter import Node

_JUNCTIONS = {"conj_list": "and", "disj_list": "or", "land": "and", "lor": "or"}
_TRANSPARENT = ("parentheses", "conj_item", "disj_item")
_DECLARATIONS = ("variable_declaration", "constant_declaration")
_NOT_UNITS = ("header_line", "single_line", "double_line", "identifier", "extends", "module")
_BULLETS = ("bullet_conj", "bullet_disj")
_TERMINATION = ('Termination==<>(pc="Done")', 'Termination==<>(\\Aself\\inProcSet:pc[self]="Done")')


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
        elif _without_blanks(node) not in _TERMINATION:  # only some versions define it for an endless algorithm
            name = _text(node.child_by_field_name("name")) if node.type == "operator_definition" else ""
            form = _normal_form(node, sorts_conjuncts=name == "Spec")
            if name and name not in units and form.parts:
                units[name] = _compose(form.kind, [*form.parts[:-1], _normal_body(name, form.parts[-1], units)])
            else:
                units[form.text] = form
    return units


def _units(tree: Node) -> Iterator[Node]:
    modules = [node for node in tree.named_children if node.type == "module"]
    for module in modules:
        modules += (node for node in module.named_children if node.type == "module")
        yield from (node for node in module.named_children if node.type not in _NOT_UNITS)


def _text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def _without_blanks(node: Node | None) -> str:
    return "".join(_text(node).split())


def _normal_body(name: str, body: Form, units: dict[str, Form]) -> Form:
    """Sort the variables of `vars`, and a disjunction of actions. `Terminating` moves from the units into `Next`."""
    if name == "vars" and body.kind == "tuple_literal":
        return _compose(body.kind, _sorted(body.parts))
    if body.kind != "or":
        return body
    if name == "Next":  # earlier versions have no name for the last disjunct
        parts = (units.pop(p.text).parts[-1] if p.text == "Terminating" and p.text in units else p for p in body.parts)
        return _compose(body.kind, _sorted(parts))
    names = (part.parts[0].text if part.kind == "bound_op" else part.text for part in body.parts)
    is_action = all(name in units and "')" in units[name].text for name in names)
    return _compose(body.kind, _sorted(body.parts)) if is_action else body


def _normal_form(root: Node, *, sorts_conjuncts: bool = False) -> Form:
    nodes, child_counts = [root], list[int]()
    for node in nodes:
        children = [] if node.type == "string" else [x for x in node.named_children if x.type not in _BULLETS]
        nodes += children
        child_counts.append(len(children))
    forms, end = [Form("", "")] * len(nodes), len(nodes)
    for index in reversed(range(len(nodes))):  # children first, without recursion
        start = end - child_counts[index]
        form = _simplify(nodes[index], forms[start:end])
        forms[index] = _compose(form.kind, _sorted(form.parts)) if sorts_conjuncts and form.kind == "and" else form
        end = start
    return forms[0]


def _simplify(node: Node, parts: list[Form]) -> Form:
    kind, texts = node.type, [part.text for part in parts]
    if not parts:
        return Form(kind, _text(node) if kind == "string" else _without_blanks(node), (), (node,))
    if kind in _TRANSPARENT and len(parts) == 1 and not (_is_product(node.parent) and _is_product(node.named_child(0))):
        return parts[0]
    if kind in _JUNCTIONS:
        return _join(_JUNCTIONS[kind], parts)
    if kind == "bound_infix_op" and len(parts) == 3:
        if parts[1].kind in _JUNCTIONS:
            return _join(_JUNCTIONS[parts[1].kind], [parts[0], parts[2]])
        if parts[2].kind == "identifier_ref" and texts[:2] == [f"bound_postfix_op({texts[2]} ')", "="]:
            return _compose("UNCHANGED", [parts[2]])
    if kind == "bound_prefix_op" and parts[0].kind == "unchanged":
        return _compose("UNCHANGED", _sorted(parts[-1].parts[1:-1] if parts[-1].kind == "tuple_literal" else parts[1:]))
    if kind == "bound_op" and texts[0] == "Assert" and texts[-1].startswith('"Failure of assertion at '):
        return _compose("assertion", parts[1:-1])._replace(leaves=(*parts[0].leaves, *parts[1].leaves))
    if kind == "if_then_else" and texts[0] == "TRUE" and len(parts) == 3:
        return parts[1]
    if kind == "case" and len(parts) == 1 and _is_start_of_only_process(node):
        return parts[0].parts[-1]
    return _compose(kind, parts, "".join(child.type for child in node.children if not child.is_named))


def _is_product(node: Node | None) -> bool:
    """Whether a node is `A \\X B`, which is not associative."""
    return node is not None and any(child.type == "times" for child in node.named_children)


def _is_start_of_only_process(case: Node) -> bool:
    """Whether a CASE is that of `pc = [self \\in ProcSet |-> CASE self \\in S -> "label"]`."""
    return _without_blanks(case.parent and case.parent.parent).startswith("pc=[self\\inProcSet|->CASEself")


def _compose(kind: str, parts: Sequence[Form], keywords: str = "") -> Form:
    text = f"{kind}{keywords}({' '.join(part.text for part in parts)})"
    return Form(kind, text, tuple(parts), tuple(leaf for part in parts for leaf in part.leaves))


def _sorted(forms: Iterable[Form]) -> list[Form]:
    return sorted(forms, key=lambda form: form.text)


def _join(kind: str, operands: Sequence[Form]) -> Form:
    """Flatten a conjunction or a disjunction. A conjunction gets one `UNCHANGED`, at its end."""
    parts = [part for operand in operands for part in (operand.parts if operand.kind == kind else [operand])]
    if kind == "and" and (unchanged := [name for part in parts if part.kind == "UNCHANGED" for name in part.parts]):
        parts = [*(part for part in parts if part.kind != "UNCHANGED"), _compose("UNCHANGED", _sorted(unchanged))]
    return parts[0] if len(parts) == 1 else _compose(kind, parts)
