"""Finds the user's definitions that TLC may replace by Java code with another result.

TLC has such code for some operators of the CommunityModules, and uses it in any module of the same name. The code
computes what the published definitions say, so only a changed definition matters. `library/published.json` has the
digests of the published definitions, from all versions.
"""

import json
from collections.abc import Iterator
from functools import cache, lru_cache
from importlib.resources import files

from tree_sitter import Node

from quorate.files import may_be_file
from quorate.source import Source, Span
from quorate.support.digests import digest
from quorate.tla.read.modules import Module, Modules, imported_names, library_file, parse_file, text_of

_MODULES_IN_JAVA = frozenset({
    "AnySet", "Randomization", "TLCEval", "TLCGetSet", "TransitiveClosure", "_JsonTrace", "_Possible", "_TLCTrace",
})  # fmt: skip
"""The modules of TLC itself that the library lacks."""
_OPERATORS_IN_JAVA = {
    "BagsExt": "FoldBag",
    "Bitwise": "And Not Or Xor shiftR",
    "CBOR": "CBORDeserialize CBORSerialize FromCBOR ToCBOR",
    "CSV": "CSVRead CSVRecords CSVWrite CSVWriteRecord",
    "Combinatorics": "choose factorial",
    "DyadicRationals": "Reduce",
    "FiniteSetsExt": "FoldSet Quantify kSubset",
    "Functions": "AntiFunction FoldFunction FoldFunctionOnSet IsInjective",
    "GraphViz": "DotDiGraph",
    "Graphs": "AreConnectedIn IsStronglyConnected SimplePath",
    "IOUtils": "Deserialize IODeserialize IOEnv IOEnvExec IOEnvExecTemplate IOExec IOExecTemplate IOSerialize "
    "Serialize atoi",
    "Json": "JsonDeserialize JsonSerialize ToJson ToJsonArray ToJsonObject ndJsonDeserialize ndJsonSerialize",
    "SVG": "NodeOfRingNetwork NodesOfDirectedMultiGraph PointOnLine SVGElemToString",
    "SequencesExt": "AllSubSeqs Contains FoldLeft FoldLeftDomain FoldRight FoldRightDomain FoldSeq IsInjective "
    "IsPrefix LongestCommonPrefix RemoveFirst RemoveFirstMatch ReplaceAllSubSeqs ReplaceFirstSubSeq SelectInSeq "
    "SelectInSubSeq SelectLastInSeq SelectLastInSubSeq SetToSeq SetToSeqs Suffixes",
    "Statistics": "ChiSquare",
    "UndirectedGraphs": "AreConnectedIn ConnectedComponents SimplePath",
    "VectorClocks": "CausalOrder SortCausally",
}
_DEFINITIONS = ("operator_definition", "function_definition")


def overrides_in_any_model(modules: Modules) -> Iterator[Span]:
    """Yield the places that can change a result even if the model does not mention them.

    These are modules for which any operator can have Java code, and changed operators on which the library builds.
    """
    for module in _users_modules(modules):
        has_class = any(may_be_file(each / f"{module.name}.class") for each in modules.directories)
        if has_class or module.name in _MODULES_IN_JAVA:
            yield module.span(module.node.children_by_field_name("name")[0])
        elif module in modules.used_by_library and (file := library_file(module.name)).is_file():
            original = parse_file(Source(file.name, file.read_text(encoding="utf-8")), module.name, in_library=True)[0]
            for name in definitions_in(original):
                yield from _changed_definitions(modules, module, name)


def overridden_definitions(modules: Modules) -> set[Span]:
    """Return the definitions of operators with Java code that are not the published ones."""
    return {
        span
        for module in _users_modules(modules)
        for name in _OPERATORS_IN_JAVA.get(module.name, "").split()
        for span in _changed_definitions(modules, module, name)
    }


def _users_modules(modules: Modules) -> Iterator[Module]:
    return (module for module in modules.by_name.values() if not module.in_library)


def _changed_definitions(modules: Modules, module: Module, name: str) -> Iterator[Span]:
    """Yield the definitions of a name in a module, unless they and all that they use are published."""
    for home, definition in _find_definitions(modules, module, name):
        used = [(home, definition)]
        for user, node in used:  # the list grows
            words = {text_of(leaf) for leaf in _walk(node) if not leaf.named_child_count}
            used += [each for word in words for each in _find_definitions(modules, user, word) if each not in used]
        if any(definition_digest(node) not in _read_published().get(user.name, ()) for user, node in used):
            yield home.span(definition)


def _find_definitions(modules: Modules, module: Module, name: str) -> list[tuple[Module, Node]]:
    """Return the user's definitions that a name can mean in a module."""
    if module.in_library:
        return []
    if name in (own := definitions_in(module)):
        return [(module, own[name])]
    imported = (modules.by_name[text_of(use)] for use in imported_names(module))
    return [each for other in imported for each in _find_definitions(modules, other, name)]


@lru_cache
def definitions_in(module: Module) -> dict[str, Node]:
    units = (unit.named_children[0] if unit.type == "local_definition" else unit for unit in module.node.named_children)
    return {text_of(unit.children_by_field_name("name")[0]): unit for unit in units if unit.type in _DEFINITIONS}


def definition_digest(definition: Node) -> str:
    """Return a digest that depends neither on the layout nor on the names of parameters and bound variables."""
    nodes = [*_walk(definition)]
    bound = [*dict.fromkeys(text_of(node) for node in nodes if _is_binder(node))]

    def describe(node: Node) -> str:
        if node.named_child_count and node.type != "string":
            return f"{node.type} {node.named_child_count}"
        is_bound = _is_binder(node) or (_is_reference(node) and text_of(node) in bound)
        return f"#{bound.index(text_of(node))}" if is_bound else f"{node.type} {text_of(node)}"

    return digest(*map(describe, nodes))[:12]


def _is_binder(node: Node) -> bool:
    if node.type != "identifier" or node.parent is None:
        return False
    if node.parent.type == "operator_definition":
        return node in node.parent.children_by_field_name("parameter")
    return node.parent.type in ("quantifier_bound", "choose", "lambda", "operator_declaration")


def _is_reference(node: Node) -> bool:
    """Whether a node is the use of a name. The grammar gives the field in `G.node` the same type of node."""
    return node.type == "identifier_ref" and not (node.prev_sibling and node.prev_sibling.type == ".")


def _walk(root: Node) -> Iterator[Node]:
    todo = [root]
    while todo:
        yield (node := todo.pop())
        todo += reversed(node.named_children)


@cache
def _read_published() -> dict[str, list[str]]:
    text = (files("quorate.tla") / "library" / "published.json").read_text(encoding="utf-8")
    return {module: digests.split() for module, digests in json.loads(text).items()}
