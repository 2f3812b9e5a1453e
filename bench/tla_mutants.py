"""Edits that make mutants of a model of TLA+: of its guards, invariants, fairness conditions and types."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from quorate.tla.read.modules import Module, Modules, text_of
from tree_sitter import Node

from bench.tla_models import Model

_COMPARISONS = {
    "eq": ("#",),
    "neq": ("=",),
    "in": ("\\notin",),
    "notin": ("\\in",),
    "subseteq": ("=",),
    "lt": ("<=", ">"),
    "leq": ("<", ">="),
    "gt": (">=", "<"),
    "geq": (">", "<="),
}
_PRIMES = frozenset({"prime", "unchanged"})
_TEMPORAL = frozenset({"always", "eventually", "leads_to", "fairness"})


@dataclass(frozen=True)
class Edit:
    """A change of the characters from `start` to `end` in the `text` of a file. `file` is relative to the model."""

    file: Path
    text: str
    start: int
    end: int
    new: str

    def apply(self, model: Model) -> None:
        edited = self.text[: self.start] + self.new + self.text[self.end :]
        (model.home / self.file).write_text(edited, encoding="utf-8")

    def __str__(self) -> str:
        old, new = (" ".join(each.split())[:80] for each in (self.text[self.start : self.end], self.new))
        line = self.text.count("\n", 0, self.start) + 1
        return f"{self.file}:{line}: `{old}` to `{new}`"


class Edits:
    """The edits of the definitions that a model uses. Definitions with the same name count as one. Raises SpecError."""

    def __init__(self, model: Model) -> None:
        self._home, self._configuration = model.home, model.configuration()
        self._bodies: dict[str, list[tuple[Module, Node]]] = {}
        for module in Modules(str(model.home / model.module)).by_name.values():
            for unit in () if module.in_library else module.node.named_children:
                found = unit.named_children[0] if unit.type == "local_definition" else unit
                if found.type == "operator_definition":
                    name, body = (found.children_by_field_name(each)[0] for each in ("name", "definition"))
                    self._bodies.setdefault(text_of(name), []).append((module, body))
        self._replaced = {s.name.text: s.replacement.text for s in self._configuration.settings if s.replacement}

    def guards(self) -> Iterator[Edit]:
        """Drops or negates a conjunct without primes in an action."""
        for module, body in self._behaviour():
            if self._has(body, _PRIMES) and not self._has(body, _TEMPORAL):
                for guard in (each for each in _conjuncts(body) if not self._has(each, _PRIMES)):
                    yield self._edit(module, guard, lambda _: "TRUE")
                    # All lines move by two columns, so that bulleted lists stay aligned.
                    yield self._edit(module, guard, lambda old: "~(" + old.replace("\n", "\n  ") + ")")

    def invariants(self) -> Iterator[Edit]:
        """Changes the operator of a comparison."""
        for module, body in self._used(each.text for each in self._configuration.invariants):
            for node in _nodes(body):
                for symbol in node.children_by_field_name("symbol") if node.type == "bound_infix_op" else ():
                    yield from (self._edit(module, symbol, new.format) for new in _COMPARISONS.get(symbol.type, ()))

    def fairness(self) -> Iterator[Edit]:
        """Drops a fairness condition or makes it weak, if the model has a property that it can affect."""
        for module, body in self._behaviour() if self._configuration.properties else ():
            for node in (each for each in _nodes(body) if each.type == "fairness"):
                yield self._edit(module, node, lambda _: "TRUE")
                if text_of(node).startswith("SF"):
                    yield self._edit(module, node, lambda old: "W" + old[1:])

    def types(self) -> Iterator[Edit]:
        """Forgets a field or an index, as in `node[s] = "leader"` for `node[s].role = "leader"`."""
        invariants = self._used(each.text for each in self._configuration.invariants)
        for module, body in (*self._behaviour(), *invariants):
            for node in (each for each in _nodes(body) if each.type in ("record_value", "function_evaluation")):
                whole = text_of(node.named_children[0])
                yield self._edit(module, node, lambda old, whole=whole: whole.ljust(len(old)))

    def _behaviour(self) -> Iterator[tuple[Module, Node]]:
        return self._used(each.text for each in (self._configuration.specification, self._configuration.next) if each)

    def _used(self, names: Iterable[str]) -> Iterator[tuple[Module, Node]]:
        """The bodies of these definitions, and of all that they use."""
        todo, seen = list(names), set[str]()
        while todo:
            if (name := todo.pop()) not in seen:
                seen.add(name)
                todo += [self._replaced.get(name, name)]
                for module, body in self._bodies.get(name, ()):
                    yield module, body
                    todo += _names(body)

    def _has(self, node: Node, kinds: frozenset[str]) -> bool:
        bodies = (node, *(body for _, body in self._used(_names(node))))
        return any(each.type in kinds for body in bodies for each in _nodes(body))

    def _edit(self, module: Module, node: Node, change: Callable[[str], str]) -> Edit:
        source, start = module.text.source, len(module.text.code.encode()[: node.start_byte].decode())
        end = start + len(text_of(node).rstrip())
        return Edit(Path(source.name).relative_to(self._home), source.text, start, end, change(source.text[start:end]))


KINDS = (Edits.guards, Edits.invariants, Edits.fairness, Edits.types)


def _nodes(node: Node) -> Iterator[Node]:
    todo = [node]
    while todo:
        yield (node := todo.pop())
        todo += node.named_children


def _names(node: Node) -> list[str]:
    return [text_of(each) for each in _nodes(node) if each.type == "identifier_ref"]


def _conjuncts(body: Node) -> Iterator[Node]:
    for node in _nodes(body):
        if node.type == "conj_item":
            yield node.named_children[-1]
        elif node.type == "bound_infix_op" and node.named_children[1].type == "land":
            yield from (node.named_children[0], node.named_children[-1])
