"""Common subexpression elimination for cached values."""

from collections import Counter
from dataclasses import replace
from typing import Any

from quorate.native.compiler import code_tree as c
from quorate.native.compiler.optimise.folding import simplify
from quorate.support.frozen import frozen


def share_cached_values(body: c.Body) -> c.Body:
    """The statements without `CachedValue`.

    Values that occur once are inlined, others are declared before their first use.
    """
    whole = c.Block(body, c.FALSE)
    return _SharingScope(
        Counter(node.name for node in c.all_nodes(whole) if isinstance(node, c.CachedValue)), set()
    ).rewrite_body(body)


@frozen
class _SharingScope:
    """A scope of the C program. `known`: the names that are declared so far in this scope or around it."""

    uses: Counter[c.Name]
    known: set[c.Name]

    def inner_scope(self) -> _SharingScope:
        return _SharingScope(self.uses, {*self.known})

    def rewrite_body(self, body: c.Body) -> c.Body:
        whole: c.Block = c.map_children(c.Block(body, c.FALSE), self.rewrite)
        return whole.body

    def rewrite(self, node: Any) -> Any:
        match node:
            case c.Name():
                return node
            case c.Operation() | c.Bits():
                return simplify(c.map_children(node, self.rewrite))
            case c.Let(name, c.CachedValue()) if name in self.known:
                return ()
            case c.Let(name, c.CachedValue(kept, value)) if name is kept:
                value = self.rewrite(value)
                self.known.add(name)
                return c.Let(name, value)
            case c.CachedValue(name) if name in self.known:
                return name
            case c.CachedValue(name, value) if self.uses[name] == 1:
                return self.rewrite(value)
            case c.CachedValue(name):
                return c.Block((self.rewrite(c.Let(name, node)),), name)
            case c.Select(condition, then, otherwise):
                return c.Select(
                    self.rewrite(condition), self.inner_scope().rewrite(then), self.inner_scope().rewrite(otherwise)
                )
            case c.IfStatement(condition, then, otherwise):
                return c.IfStatement(
                    self.rewrite(condition),
                    self.inner_scope().rewrite_body(then),
                    self.inner_scope().rewrite_body(otherwise),
                )
            case c.Exists() | c.Filter():
                source = self.rewrite(node.source)
                return replace(node, source=source, condition=self.inner_scope().rewrite(node.condition))
            case c.Loop(name, source, body):
                return c.Loop(name, self.rewrite(source), self.inner_scope().rewrite_body(body))
            case c.Attempt(body):
                return c.Attempt(self.inner_scope().rewrite_body(body))
            case _:
                return simplify(c.map_children(node, self.rewrite))
