"""A normal form of translations, which is the same for all layouts and for the versions of `pcal`.

Each rule keeps the meaning. It also keeps the order of evaluation where a guard can prevent an error.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from typing import NamedTuple

from tree_sitter import Node

from quorate.tla.read.long_forms import links_of_long_chain

_JUNCTIONS = {"conj_list": "and", "disj_list": "or", "land": "and", "lor": "or"}
_WRAPPER_NODES = ("parentheses", "conj_item", "disj_item")
_DECLARATIONS = ("variable_declaration", "constant_declaration")
_NOT_UNITS = ("header_line", "single_line", "double_line", "identifier", "extends", "module")
_BULLETS = ("bullet_conj", "bullet_disj")


class Form(NamedTuple):
    """The normal form of a syntax tree. `text` identifies it. Equal forms have corresponding `leaves`."""

    kind: str
    text: str
    parts: tuple[Form, ...] = ()
    leaves: tuple[Node, ...] = ()


def normal_units(module: Node, offsets: Container[int] | None = None) -> dict[str, Form]:
    """Return the declarations and definitions that begin at some bytes. The key of a definition is its name."""
    units = dict[str, Form]()
    for node in _units(module):
        if offsets is not None and node.start_byte not in offsets:
            continue
        if node.type in _DECLARATIONS:
            units.update((f"{node.type} {_text(name)}", _normal_form(name)) for name in node.named_children)
            continue
        name = _text(node.child_by_field_name("name")) if node.type == "operator_definition" else ""
        form = _normal_form(node, name)
        if name and name not in units and form.parts:
            units[name] = _compose(form.kind, [*form.parts[:-1], _normal_body(name, form.parts[-1], units)])
        else:
            units[form.text] = form
    return units


def module_at(tree: Node, byte: int = -1) -> Node:
    """Return the innermost module around a byte, or else the outermost one."""
    module = next((node for node in tree.named_children if node.type == "module"), tree)
    while inner := [x for x in module.children if x.type == "module" and x.start_byte <= byte < x.end_byte]:
        module = inner[0]
    return module


def declared_variables(module: Node) -> set[str]:
    return _names_declared_by(module, "variable_declaration")


def declared_constants(module: Node) -> set[str]:
    return _names_declared_by(module, "constant_declaration")


def _names_declared_by(module: Node, node_type: str) -> set[str]:
    declarations = (node for node in _units(module) if node.type == node_type)
    return {_text(name) for node in declarations for name in node.named_children}


def declared_names(module: Node) -> set[str]:
    """Return the names of the constants, variables and definitions."""
    return {
        _text(name)
        for node in _units(module)
        for name in (node.named_children if node.type in _DECLARATIONS else node.children_by_field_name("name"))
    }


def _units(module: Node) -> Iterator[Node]:
    return (node for node in module.named_children if node.type not in _NOT_UNITS)


def _text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def _without_blanks(node: Node | None) -> str:
    return "".join(_text(node).split())


def _normal_body(name: str, body: Form, units: dict[str, Form]) -> Form:
    """Put `pc` first in `vars`, and sort a disjunction of actions. `Terminating` moves from the units into `Next`."""
    if name == "vars" and body.kind == "tuple_literal":
        return _compose(body.kind, sorted(body.parts, key=lambda part: part.text != "pc"))
    if body.kind != "or":
        return body
    if name == "Next":  # earlier versions have no name for the last disjunct
        parts = (units.pop(p.text).parts[-1] if p.text == "Terminating" and p.text in units else p for p in body.parts)
        return _compose(body.kind, _sort_by_text(parts))
    names = (part.parts[0].text if part.kind == "bound_op" else part.text for part in body.parts)
    is_action = all(name in units and "bound_postfix_op(pc ')" in units[name].text for name in names)
    return _compose(body.kind, _sort_by_text(body.parts)) if is_action else body


def _normal_form(root: Node, definition: str = "") -> Form:
    """Return the normal form of a syntax tree. `Init` and `Spec` have further rules, so it needs the `definition`."""
    nodes, child_counts = [root], list[int]()
    for node in nodes:
        children = _children(node)
        nodes += children
        child_counts.append(len(children))
    forms, end = [Form("", "")] * len(nodes), len(nodes)
    for index in reversed(range(len(nodes))):  # children first, without recursion
        start = end - child_counts[index]
        form = _simplify(nodes[index], forms[start:end])
        if definition == "Spec" and form.kind == "and":
            form = _compose(form.kind, _sort_by_text(form.parts))
        elif definition == "Init" and _is_start_of_only_process(nodes[index]):
            form = form.parts[0].parts[-1]
        forms[index] = form
        end = start
    return forms[0]


def _children(node: Node) -> list[Node]:
    """Return the parts of a node. Those of a long junction are all its operands, with the operators between them."""
    children = [] if node.type == "string" else [x for x in node.named_children if x.type not in _BULLETS]
    is_junction = node.type == "bound_infix_op" and len(children) == 3 and children[1].type in _JUNCTIONS
    if is_junction and (links := links_of_long_chain(node)):
        return [links[0].named_children[0], *(part for link in links for part in link.named_children[1:])]
    return children


def _simplify(node: Node, parts: list[Form]) -> Form:
    """Return the normal form of one node from those of its children."""
    kind, texts = node.type, [part.text for part in parts]
    if not parts:
        return Form(kind, _text(node) if kind == "string" else _without_blanks(node), (), (node,))
    if kind in _WRAPPER_NODES and len(parts) == 1:
        return parts[0]
    if kind in _JUNCTIONS:
        return _flatten_junction(_JUNCTIONS[kind], parts)
    if kind == "bound_infix_op" and len(parts) >= 3:
        if _is_product(node):  # without parentheses, it continues a product to its left
            return _compose("product", [*(parts[0].parts if _is_product(node.named_child(0)) else parts[:1]), parts[2]])
        if parts[1].kind in _JUNCTIONS:
            return _flatten_junction(_JUNCTIONS[parts[1].kind], parts[::2])
        if parts[2].kind == "identifier_ref" and texts[:2] == [f"bound_postfix_op({texts[2]} ')", "="]:
            return _compose("UNCHANGED", [parts[2]])
    if kind == "bound_prefix_op" and parts[0].kind == "unchanged":
        return _compose(
            "UNCHANGED", _sort_by_text(parts[-1].parts[1:-1] if parts[-1].kind == "tuple_literal" else parts[1:])
        )
    if kind == "bound_op" and texts[0] == "Assert" and texts[-1].startswith('"Failure of assertion at '):
        return _compose("assertion", parts[1:-1])._replace(leaves=(*parts[0].leaves, *parts[1].leaves))
    if kind == "if_then_else" and texts[0] == "TRUE" and len(parts) == 3:
        return parts[1]
    return _compose(kind, parts, "".join(child.type for child in node.children if not child.is_named))


def _is_product(node: Node | None) -> bool:
    """Whether a node is `A \\X B`, which is not associative."""
    return node is not None and node.type == "bound_infix_op" and any(x.type == "times" for x in node.named_children)


def _is_start_of_only_process(case: Node) -> bool:
    """Whether a node is the CASE of `pc = [self \\in ProcSet |-> CASE self \\in S -> "label"]`."""
    if case.type != "case" or case.named_child_count != 1:
        return False
    return _without_blanks(case.parent and case.parent.parent).startswith("pc=[self\\inProcSet|->CASEself")


def _compose(kind: str, parts: Sequence[Form], keywords: str = "") -> Form:
    text = f"{kind}{keywords}({' '.join(part.text for part in parts)})"
    return Form(kind, text, tuple(parts), tuple(leaf for part in parts for leaf in part.leaves))


def _sort_by_text(forms: Iterable[Form]) -> list[Form]:
    return sorted(forms, key=lambda form: form.text)


def _flatten_junction(kind: str, operands: Sequence[Form]) -> Form:
    """Flatten a conjunction or a disjunction. A conjunction loses each `TRUE`, and joins adjacent `UNCHANGED`."""
    parts = list[Form]()
    for part in (part for operand in operands for part in (operand.parts if operand.kind == kind else [operand])):
        if kind == "and" and parts and parts[-1].kind == part.kind == "UNCHANGED":
            parts[-1] = _compose("UNCHANGED", _sort_by_text([*parts[-1].parts, *part.parts]))
        else:
            parts.append(part)
    if kind == "and":
        parts = [part for part in parts if part.text != "TRUE"] or parts[:1]
    return parts[0] if len(parts) == 1 else _compose(kind, parts)
