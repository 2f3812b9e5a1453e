"""Common subexpression elimination for kept values."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from typing import Any

from quorate.native.compiler import code_tree as c
from quorate.native.compiler.optimise.folding import simplified
from quorate.support.frozen import frozen


def share(body: c.Body) -> c.Body:
    """The statements without `Kept`. Values that occur once are inlined, others are declared before their first use."""
    whole = c.Block(body, c.FALSE)
    return _Sharing(Counter(node.name for node in c.inside(whole) if isinstance(node, c.Kept)), set()).body(body)


@frozen
class _Sharing:
    """A scope of the C program. `known`: the names that are declared so far in this scope or around it."""

    uses: Counter[c.Name]
    known: set[c.Name]

    def inner(self) -> _Sharing:
        return _Sharing(self.uses, {*self.known})

    def body(self, body: c.Body) -> c.Body:
        whole: c.Block = c.rebuilt(c.Block(body, c.FALSE), self.change)
        return whole.body

    def change(self, node: Any) -> Any:
        match node:
            case c.Name():
                return node
            case c.Operation() | c.Bits():
                return simplified(c.rebuilt(node, self.change))
            case c.Let(name, c.Kept()) if name in self.known:
                return ()
            case c.Let(name, c.Kept(kept, value)) if name is kept:
                value = self.change(value)
                self.known.add(name)
                return c.Let(name, value)
            case c.Kept(name) if name in self.known:
                return name
            case c.Kept(name, value) if self.uses[name] == 1:
                return self.change(value)
            case c.Kept(name):
                return c.Block((self.change(c.Let(name, node)),), name)
            case c.Select(condition, then, otherwise):
                return c.Select(self.change(condition), self.inner().change(then), self.inner().change(otherwise))
            case c.When(condition, then, otherwise):
                return c.When(self.change(condition), self.inner().body(then), self.inner().body(otherwise))
            case c.Exists() | c.Filter():
                source = self.change(node.source)
                return replace(node, source=source, condition=self.inner().change(node.condition))
            case c.Loop(name, source, body):
                return c.Loop(name, self.change(source), self.inner().body(body))
            case c.Attempt(body):
                return c.Attempt(self.inner().body(body))
            case _:
                return simplified(c.rebuilt(node, self.change))
