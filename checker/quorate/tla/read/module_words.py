"""The words and the imports of one module, in the order in which SANY, the parser of TLC, reads them."""

import re
from collections.abc import Iterator

from tree_sitter import Node

from quorate.support.frozen import frozen
from quorate.tla.read.lexical import BACKSLASH_OPERATORS, STRING
from quorate.tla.read.modules import Module, may_have_instance, text_of

_OTHER_TOKENS = (
    STRING,
    r"-{4,}\s*MODULE",
    r"/\\|\\/",
    r"\\[bB][01]+|\\[oO][0-7]+|\\[hH][0-9a-fA-F]+",
    *(rf"\\{name}" for name in sorted(BACKSLASH_OPERATORS.split(), key=len, reverse=True)),
    r"<(?:\d+|[*+])>\w*",
    r"(?:\]|>>|〉|⟩)_",
)
"""The tokens that are skipped, so that their letters do not count as words: strings, `\\in`, `<1>a` and the like."""

_COLON = re.compile(":(?!>)")
"""Matches the colon of `{e : x \\in S}`, the only form whose strings SANY does not read from left to right."""
_TOKEN = re.compile("|".join([*_OTHER_TOKENS, r"([WS]F_|\w+)"]), re.ASCII)


@frozen
class ModuleWords:
    """The imports and the words of a module, each word at its first occurrence.

    `tokens`: the identifiers, keywords and numbers. Like `strings`, they include those of the `nested` modules.
    `unordered`: the strings whose position is not known, because they are in a proof that the grammar cannot read.
    """

    extends: tuple[str, ...] = ()
    instances: tuple[str, ...] = ()
    tokens: tuple[str, ...] = ()
    strings: tuple[str, ...] = ()
    unordered: tuple[str, ...] = ()
    nested: tuple[tuple[str, ModuleWords], ...] = ()


def read_words(module: Module) -> ModuleWords:
    """Return the words of a module that is not nested. Each word is listed only where it first occurs."""
    tokens = dict.fromkeys(filter(None, _TOKEN.findall(module.text.code)))
    strings: dict[str, bool] = {}
    for node in _string_nodes(module.node):
        for quoted in re.findall(STRING, text_of(node)):
            strings.setdefault(quoted[1:-1], not node.has_error)
    unordered = (text for text, is_ordered in strings.items() if not is_ordered)
    imports = _read_imports(module.node)
    return ModuleWords(imports.extends, imports.instances, (*tokens,), (*strings,), (*unordered,), imports.nested)


def _read_imports(module: Node) -> ModuleWords:
    """Return the modules that a module extends, instantiates and contains, without any words."""
    extends = list[str]()
    instances = list[str]()
    nested = list[tuple[str, ModuleWords]]()
    todo = module.named_children[::-1]
    while todo:
        node = todo.pop()
        if node.type == "module":
            nested.append((text_of(node.children_by_field_name("name")[0]), _read_imports(node)))
            continue
        if node.type == "extends":
            extends += map(text_of, node.named_children)
        elif node.type == "instance":
            instances.append(text_of(node.named_children[0]))
        if may_have_instance(node):
            todo += reversed(node.named_children)
    return ModuleWords((*extends,), (*instances,), nested=(*nested,))


def _string_nodes(module: Node) -> Iterator[Node]:
    """Yield the nodes that contain the module's strings, in the order of SANY's semantic analysis.

    A definition or other top-level node is yielded whole if it has a syntax error, or if SANY reads its strings from
    left to right.
    """
    todo = module.named_children[::-1]
    in_order = {unit for unit in todo if unit.type != "module" and not _COLON.search(re.sub(STRING, "", text_of(unit)))}
    while todo:
        node = todo.pop()
        parts = node.named_children
        if node in in_order or node.type == "string" or (node.has_error and node.type != "module"):
            yield node
        elif node.type == "set_map":  # the sets of `{e : x \in S}` come before `e`
            bounds = [part for part in parts if part.type == "quantifier_bound"]
            todo += reversed([*bounds, *(part for part in parts if part not in bounds)])
        else:
            todo += reversed(parts)
