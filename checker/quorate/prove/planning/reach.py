"""The first-order consequences of `reach`. A plan gets them as givens.

No set of first-order formulas defines the paths of a graph, so a solver gets only these laws. Each is true in every
graph, finite or not.

* Each element has a path to itself, each edge is a path, and two paths can be joined.
* If each element has at most one successor, one of two paths from the same start continues the other.
* A path that leads out of a set has an edge that leads out of it. This is induction over the length of the path.

The last law holds for every set, so the choice of the sets only decides what can be proved.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
from functools import cache
from itertools import islice, permutations

from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.thresholds import parameters
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import Graph, graphs, with_axioms
from quorate.prove.logic.symbols import LogicVariable, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption, Law
from quorate.prove.planning.obligations import Obligation, ProofPlan

_FIRST_GRAPH = 4  # the number of the first variable for the arguments of a graph; `_elements` has the lower ones
_MOST_SETS, _LARGEST_SET = 4, 40  # of one goal, and the subterms of each; a ring protocol has hundreds of large ones


def with_reach(plan: ProofPlan) -> ProofPlan:
    """The plan in which each obligation has the laws of the graphs that it mentions."""
    if not any(isinstance(part, ir.Closure) for part in walk_parts(plan.spec)):
        return plan
    mentioned = cache(lambda formula: tuple(graphs(with_axioms(formula))))
    of_graph, of_ends = cache(lambda g: (*_of_graph(g),)), cache(lambda g: (*_of_ends(g),))
    of_pair = cache(lambda g, other: (*_of_pair(g, other),))

    def helped(o: Obligation) -> Obligation:
        if o.decided:
            return o
        found = [*dict.fromkeys(g for formula in (o.goal, *(f.formula for f in o.facts)) for g in mentioned(formula))]
        basic = [law for g in found for law in of_graph(g)]
        basic += [law for g, other in permutations(found, 2) if g.sort == other.sort for law in of_pair(g, other)]
        sets = [*islice(_sets(t.renamed(o.goal, "u"), {g.sort for g in found}), _MOST_SETS)] if found else []
        prolific = (law for g in found for law in (*of_ends(g), *_of_goal(g, sets)))
        laws = dict.fromkeys(basic, Law.BASIC) | dict.fromkeys(prolific, Law.PROLIFIC)
        laws.pop(t.TRUE, None)
        facts = (Assumption(f"law of reach {i}", law, law=kind) for i, (law, kind) in enumerate(laws.items(), 1))
        return replace(o, givens=(*o.givens, *facts))

    return replace(plan, obligations=tuple(map(helped, plan.obligations)))


def _of_graph(graph: Graph) -> Iterator[Term]:
    g, (a, b, c) = graph.with_variables(_FIRST_GRAPH), _elements(graph.sort)[:3]
    yield _closed(g.path(a, a))
    yield _closed(t.implies(g.edge(a, b), g.path(a, b)))
    yield _closed(t.implies(t.and_(g.path(a, b), g.path(b, c)), g.path(a, c)))
    is_function = t.forall((a, b, c), t.implies(t.and_(g.edge(a, b), g.edge(a, c)), t.eq(b, c)))
    in_line = t.implies(t.and_(g.path(a, b), g.path(a, c)), t.or_(g.path(b, c), g.path(c, b)))
    yield _closed(t.implies(is_function, t.forall((a, b, c), in_line)))


def _of_ends(graph: Graph) -> Iterator[Term]:
    """A path between two different elements has a first and a last edge."""
    g, (a, b) = graph.with_variables(_FIRST_GRAPH), _elements(graph.sort)[:2]
    yield _leaving(g, lambda x: t.eq(x, a))
    yield _leaving(g, lambda x: t.not_(t.eq(x, b)))


def _of_pair(graph: Graph, second: Graph) -> Iterator[Term]:
    """A path that the second graph lacks has a first and a last edge that it lacks, as before and after a step."""
    g, (a, b) = graph.with_variables(_FIRST_GRAPH), _elements(graph.sort)[:2]
    other = second.with_variables(_FIRST_GRAPH + len(g.arguments))
    yield _leaving(g, lambda x: other.path(a, x))
    yield _leaving(g, lambda x: t.not_(other.path(x, b)))


def _of_goal(graph: Graph, sets: Sequence[tuple[Term, Term]]) -> Iterator[Term]:
    """The laws for the sets of the goal, and for their complements."""
    for v, member in sets:
        for each in (member, t.not_(member)) if v.sort == graph.sort else ():
            yield _leaving(graph.with_variables(_FIRST_GRAPH), _at(each, v))


def _sets(goal: Term, sorts: AbstractSet[Sort]) -> Iterator[tuple[Term, Term]]:
    """Each variable of a `forall` that the goal claims, with what it says about this variable, if that is short."""
    if goal.op == "forall":
        literals = goal.args[0].args if goal.args[0].op == "or" else goal.args
        for v in (v for v in goal.bound if v.sort in sorts):
            member = t.or_(*(x for x in literals if v.name in x.free))
            if len([*t.subterms(member)]) <= _LARGEST_SET and not has_count(with_axioms(member)):
                yield v, member
    for part in goal.args if goal.op in ("forall", "and", "or") else ():
        yield from _sets(part, sorts)


def _at(formula: Term, variable: Term) -> Callable[[Term], Term]:
    return lambda x: t.substitute(formula, {variable.name: x})


def _leaving(g: Graph, has: Callable[[Term], Term]) -> Term:
    """A path from `a` in a set to `b` outside of it has an edge that leaves the set. The set can depend on both."""
    a, b, x, y = _elements(g.sort)
    leaves = t.and_(g.path(a, x), has(x), g.edge(x, y), t.not_(has(y)), g.path(y, b))
    return _closed(t.implies(t.and_(g.path(a, b), has(a), t.not_(has(b))), t.exists((x, y), leaves)))


def _elements(sort: Sort) -> Sequence[Term]:
    return [t.var(LogicVariable("a", i), sort) for i in range(_FIRST_GRAPH)]


def _closed(law: Term) -> Term:
    return t.renamed(t.forall(parameters(law), law))
