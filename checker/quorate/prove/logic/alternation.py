"""Quantifier-alternation cycles in an obligation.

An edge from sort A to sort B means that an element of A can make the solver create an element of B. Without a cycle, a
solver has to consider only finitely many elements. A cycle is not an error, but it can explain why a query does not
end.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import pairwise

from quorate.prove.logic import terms as t
from quorate.prove.logic.normal_forms import negation_normal
from quorate.prove.logic.symbols import BuiltIn, FieldName, Stored, Symbol, Uninterpreted, show_sort
from quorate.prove.logic.terms import Term

Edges = dict[tuple[str, str], str]


def cycle(facts: Iterable[tuple[str, Term]], goal: Term) -> str:
    """A shortest cycle, such as `Acceptor -> Ballot -> Acceptor (by Promised, Safe)`, or an empty text."""
    edges: Edges = {}
    for name, formula in facts:
        _collect(negation_normal(formula), (), name, edges)
    _collect(negation_normal(goal, positive=False), (), "the goal", edges)
    loops = (_path(edges, start) for start in sorted({a for a, _ in edges}))
    shortest = min((loop for loop in loops if loop), key=len, default=[])
    if not shortest:
        return ""
    causes = dict.fromkeys(edges[(a, b)] for a, b in pairwise(shortest))
    return f"{' -> '.join(shortest)} (by {', '.join(causes)})"


def _collect(f: Term, universal: tuple[Term, ...], name: str, edges: Edges) -> None:
    """Add the edges of a formula: from a `forall` to each `exists` inside it, and from arguments to results."""
    if f.op == "forall":
        universal += f.bound
    elif f.op in ("exists", "the"):
        for outer in universal:
            for inner in f.bound:
                edges.setdefault((show_sort(outer.sort), show_sort(inner.sort)), name)
    elif f.op == "app" and f.sort != t.BOOL and f.free:
        for a in f.args:
            if a.sort not in (t.BOOL, t.INT) and f.sort != t.INT:
                edges.setdefault((show_sort(a.sort), show_sort(f.sort)), _function(f.symbol) or name)
    for a in f.args:
        _collect(a, universal, name, edges)


def _function(symbol: Symbol) -> str:
    """The name of a function in the spec; empty if it has none."""
    match symbol:
        case Uninterpreted(Stored(name), path):
            return ".".join([name, *(part.name for part in path if isinstance(part, FieldName))])
        case BuiltIn(kind):
            return kind
        case _:
            return ""


def _path(edges: Edges, start: str) -> list[str]:
    """A shortest cycle through a sort; empty if there is none."""
    paths: list[list[str]] = [[start]]
    seen: set[str] = set()
    while paths:
        path = paths.pop(0)
        for a, b in sorted(edges):
            if a != path[-1]:
                continue
            if b == start:
                return [*path, b]
            if b not in seen:
                seen.add(b)
                paths.append([*path, b])
    return []
