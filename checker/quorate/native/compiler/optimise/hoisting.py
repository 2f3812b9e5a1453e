"""Loop-invariant code motion for kept values."""

from dataclasses import dataclass, field
from typing import Any

from quorate.native.compiler import code_tree as c


def hoist(body: c.Body) -> c.Body:
    """The statements, with a declaration before each loop of the movable values that do not depend on it.

    The values also remain in the loop, and are declared before each enclosing loop. `share` then uses the first
    declaration.
    """
    return c.map_children(c.Block(body, c.FALSE), _Hoister().rewrite).body


@dataclass
class _NameUsage:
    """The contents of some nodes: names that are used, names that are declared, and kept values, innermost first."""

    used: list[c.Name] = field(default_factory=list)
    declared: list[c.Name] = field(default_factory=list)
    cached: dict[c.Name, c.CachedValue] = field(default_factory=dict)

    def add(self, other: _NameUsage) -> None:
        self.used += other.used
        self.declared += other.declared
        self.cached |= other.cached


@dataclass
class _Hoister:
    """The state of the hoisting pass.

    `seen`: the contents of the current nodes. `done`: each cached value after the change, and its contents.
    """

    seen: _NameUsage = field(default_factory=_NameUsage)
    done: dict[c.Name, tuple[c.CachedValue, _NameUsage]] = field(default_factory=dict)

    def rewrite(self, node: Any) -> Any:
        match node:
            case c.Name():
                self.seen.used.append(node)
                return node
            case c.Operation() | c.Bits():
                return c.map_children(node, self.rewrite)
            case c.CachedValue(name):
                if name not in self.done:
                    self.done[name] = self.rewrite_children(node)
                kept, seen = self.done[name]
                self.seen.add(seen)
                self.seen.cached[name] = kept
                return kept
            case c.Loop() | c.Exists() | c.Filter():
                loop, seen = self.rewrite_children(node)
                seen.declared.append(node.name)
                self.seen.add(seen)
                outside = self.hoisted_declarations(seen)
                return (*outside, loop) if isinstance(loop, c.Loop) else c.Block(outside, loop)
            case _:
                if (made := c.declared_name(node)) is not None:
                    self.seen.declared.append(made)
                return c.map_children(node, self.rewrite)

    def rewrite_children(self, node: Any) -> tuple[Any, _NameUsage]:
        """A node after changing its parts, and its contents."""
        around, self.seen = self.seen, _NameUsage()
        node = c.map_children(node, self.rewrite)
        seen, self.seen = self.seen, around
        return node, seen

    def hoisted_declarations(self, seen: _NameUsage) -> c.Body:
        """Declarations of the values in a loop that can be computed before it."""
        changing = {*seen.declared}
        return tuple(
            c.Let(name, kept)
            for name, kept in seen.cached.items()
            if self.is_movable(kept) and changing.isdisjoint(self.dependencies(name))
        )

    def is_movable(self, kept: c.CachedValue) -> bool:
        """Whether a cached value and those that it contains are movable."""
        return all(each.movable for each in (kept, *self.done[kept.name][1].cached.values()))

    def dependencies(self, name: c.Name) -> set[c.Name]:
        """The names that a cached value depends on."""
        seen = self.done[name][1]
        return {*seen.used}.difference(seen.declared)
