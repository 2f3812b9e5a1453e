"""Loop-invariant code motion for kept values."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from quorate.native.compiler import code_tree as c


def hoist(body: c.Body) -> c.Body:
    """The statements, with a declaration before each loop of the movable values that do not depend on it.

    The values also remain in the loop, and are declared before each enclosing loop. `share` then uses the first
    declaration.
    """
    return c.rebuilt(c.Block(body, c.FALSE), _Hoisting().change).body


@dataclass
class _Seen:
    """The contents of some nodes: names that are used, names that are declared, and kept values, innermost first."""

    used: list[c.Name] = field(default_factory=list)
    made: list[c.Name] = field(default_factory=list)
    kept: dict[c.Name, c.Kept] = field(default_factory=dict)

    def add(self, other: _Seen) -> None:
        self.used += other.used
        self.made += other.made
        self.kept |= other.kept


@dataclass
class _Hoisting:
    """The state of the hoisting pass.

    `seen`: the contents of the current nodes. `done`: each kept value after the change, and its contents.
    """

    seen: _Seen = field(default_factory=_Seen)
    done: dict[c.Name, tuple[c.Kept, _Seen]] = field(default_factory=dict)

    def change(self, node: Any) -> Any:
        match node:
            case c.Name():
                self.seen.used.append(node)
                return node
            case c.Operation() | c.Bits():
                return c.rebuilt(node, self.change)
            case c.Kept(name):
                if name not in self.done:
                    self.done[name] = self.inside(node)
                kept, seen = self.done[name]
                self.seen.add(seen)
                self.seen.kept[name] = kept
                return kept
            case c.Loop() | c.Exists() | c.Filter():
                loop, seen = self.inside(node)
                seen.made.append(node.name)
                self.seen.add(seen)
                outside = self.movable(seen)
                return (*outside, loop) if isinstance(loop, c.Loop) else c.Block(outside, loop)
            case _:
                if (made := c.declared(node)) is not None:
                    self.seen.made.append(made)
                return c.rebuilt(node, self.change)

    def inside(self, node: Any) -> tuple[Any, _Seen]:
        """A node after changing its parts, and its contents."""
        around, self.seen = self.seen, _Seen()
        node = c.rebuilt(node, self.change)
        seen, self.seen = self.seen, around
        return node, seen

    def movable(self, seen: _Seen) -> c.Body:
        """Declarations of the values in a loop that can be computed before it."""
        changing = {*seen.made}
        return tuple(
            c.Let(name, kept)
            for name, kept in seen.kept.items()
            if self.is_movable(kept) and changing.isdisjoint(self.needs(name))
        )

    def is_movable(self, kept: c.Kept) -> bool:
        """Whether a kept value and those that it contains are movable."""
        return all(each.movable for each in (kept, *self.done[kept.name][1].kept.values()))

    def needs(self, name: c.Name) -> set[c.Name]:
        """The names that a kept value depends on."""
        seen = self.done[name][1]
        return {*seen.used}.difference(seen.made)
