"""An estimate of the stack that generated code needs for its copies of states and its rows."""

from collections.abc import Iterable
from functools import cache

from quorate.native.compiler import code_tree as c

MAX_STACK_BYTES = 7 << 20
"""Python also calls a model from its main thread, whose stack usually has 8 MiB."""


def stack_bytes(functions: Iterable[c.Function], state_bytes: int) -> int:
    """The most bytes along a chain of calls. Blocks that are not nested share their space."""
    bodies = {function.name: c.Attempt(function.body) for function in functions}

    def of_node(node: c.Node, called: set[str]) -> int:
        own = state_bytes if isinstance(node, c.StateCopy) else node.width // 8 if isinstance(node, c.Declare) else 0
        if isinstance(node, c.Operation) and node.operator in bodies:
            called.add(node.operator)
        blocks = 0
        for child in c.children(node):
            if isinstance(child, c.IfStatement | c.Loop | c.Attempt):
                blocks = max(blocks, of_node(child, called))
            else:
                own += of_node(child, called)
        return own + blocks

    @cache
    def of_function(name: str) -> int:
        own = of_node(bodies[name], called := set[str]())
        return own + max(map(of_function, called), default=0)

    return max(map(of_function, bodies))
