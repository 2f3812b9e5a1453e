"""The first-order consequences of `reach`. A plan gets them as givens.

No set of first-order formulas defines the paths of a graph, so a solver gets only these laws. Each is true in every
graph, finite or not.

* Each element has a path to itself, each edge is a path, and two paths can be joined.
* If each element has at most one successor, one of two paths from the same start continues the other.
* A path that leads out of a set has an edge that leads out of it. This is induction over the length of the path.

The last law holds for every set, so the choice of the sets only decides what can be proved.
"""

from collections.abc import Callable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
from functools import cache
from itertools import islice, permutations

from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.thresholds import free_variables
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import Graph, graphs_in, with_axioms
from quorate.prove.logic.symbols import LogicVariable, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption, LawKind
from quorate.prove.planning.obligations import Obligation, ProofPlan

# The number of the first variable for the arguments of a graph; `_element_variables` has the lower ones.
_FIRST_GRAPH_VARIABLE = 4
_MAX_SETS, _MAX_SET_SUBTERMS = (
    4,
    40,
)  # of one goal, and the subterms of each; a ring protocol has hundreds of large ones


def add_reach_laws(plan: ProofPlan) -> ProofPlan:
    """Return the plan in which each obligation has the laws of the graphs that it mentions."""
    if not any(isinstance(part, ir.Closure) for part in walk_parts(plan.spec)):
        return plan
    mentioned = cache(lambda formula: tuple(graphs_in(with_axioms(formula))))
    of_graph, of_ends = cache(lambda g: (*_basic_path_laws(g),)), cache(lambda g: (*_end_edge_laws(g),))
    of_pair = cache(lambda g, other: (*_graph_pair_laws(g, other),))

    def add_laws(o: Obligation) -> Obligation:
        if o.decided:
            return o
        mentioned_graphs = [
            *dict.fromkeys(g for formula in (o.goal, *(f.formula for f in o.facts)) for g in mentioned(formula))
        ]
        basic = [law for g in mentioned_graphs for law in of_graph(g)]
        basic += [
            law for g, other in permutations(mentioned_graphs, 2) if g.sort == other.sort for law in of_pair(g, other)
        ]
        sets = (
            [
                *islice(
                    _sets_in_goal(t.renumber_bound_variables(o.goal, "u"), {g.sort for g in mentioned_graphs}),
                    _MAX_SETS,
                )
            ]
            if mentioned_graphs
            else []
        )
        prolific = (law for g in mentioned_graphs for law in (*of_ends(g), *_goal_set_laws(g, sets)))
        laws = dict.fromkeys(basic, LawKind.BASIC) | dict.fromkeys(prolific, LawKind.PROLIFIC)
        laws.pop(t.TRUE, None)
        facts = (Assumption(f"law of reach {i}", law, law=kind) for i, (law, kind) in enumerate(laws.items(), 1))
        return replace(o, givens=(*o.givens, *facts))

    return replace(plan, obligations=tuple(map(add_laws, plan.obligations)))


def _basic_path_laws(graph: Graph) -> Iterator[Term]:
    """Yield the laws that paths are reflexive and transitive, include the edges, and are linear for a function."""
    g, (a, b, c) = graph.with_variables(_FIRST_GRAPH_VARIABLE), _element_variables(graph.sort)[:3]
    yield _universal_closure(g.path(a, a))
    yield _universal_closure(t.implies(g.edge(a, b), g.path(a, b)))
    yield _universal_closure(t.implies(t.and_(g.path(a, b), g.path(b, c)), g.path(a, c)))
    is_function = t.forall((a, b, c), t.implies(t.and_(g.edge(a, b), g.edge(a, c)), t.eq(b, c)))
    in_line = t.implies(t.and_(g.path(a, b), g.path(a, c)), t.or_(g.path(b, c), g.path(c, b)))
    yield _universal_closure(t.implies(is_function, t.forall((a, b, c), in_line)))


def _end_edge_laws(graph: Graph) -> Iterator[Term]:
    """Yield the laws that a path between two different elements has a first and a last edge."""
    g, (a, b) = graph.with_variables(_FIRST_GRAPH_VARIABLE), _element_variables(graph.sort)[:2]
    yield _exit_edge_law(g, lambda x: t.eq(x, a))
    yield _exit_edge_law(g, lambda x: t.not_(t.eq(x, b)))


def _graph_pair_laws(graph: Graph, second: Graph) -> Iterator[Term]:
    """Yield the laws that a path that the second graph lacks has a first and a last edge that it lacks.

    Such graphs are those before and after a step.
    """
    g, (a, b) = graph.with_variables(_FIRST_GRAPH_VARIABLE), _element_variables(graph.sort)[:2]
    other = second.with_variables(_FIRST_GRAPH_VARIABLE + len(g.arguments))
    yield _exit_edge_law(g, lambda x: other.path(a, x))
    yield _exit_edge_law(g, lambda x: t.not_(other.path(x, b)))


def _goal_set_laws(graph: Graph, sets: Sequence[tuple[Term, Term]]) -> Iterator[Term]:
    """Yield the laws for the sets of the goal, and for their complements."""
    for v, member in sets:
        for condition in (member, t.not_(member)) if v.sort == graph.sort else ():
            yield _exit_edge_law(graph.with_variables(_FIRST_GRAPH_VARIABLE), _as_predicate(condition, v))


def _sets_in_goal(goal: Term, sorts: AbstractSet[Sort]) -> Iterator[tuple[Term, Term]]:
    """Yield each variable of a `forall` that the goal claims, with what it says about it, if that is short."""
    if goal.op == "forall":
        literals = goal.args[0].args if goal.args[0].op == "or" else goal.args
        for v in (v for v in goal.bound if v.sort in sorts):
            member = t.or_(*(x for x in literals if v.name in x.free))
            if len([*t.subterms(member)]) <= _MAX_SET_SUBTERMS and not has_count(with_axioms(member)):
                yield v, member
    for part in goal.args if goal.op in ("forall", "and", "or") else ():
        yield from _sets_in_goal(part, sorts)


def _as_predicate(formula: Term, variable: Term) -> Callable[[Term], Term]:
    """Return the function that puts a term in place of the variable in the formula."""
    return lambda x: t.substitute(formula, {variable.name: x})


def _exit_edge_law(g: Graph, is_member: Callable[[Term], Term]) -> Term:
    """Return the law that a path from `a` in a set to `b` outside of it has an edge that leaves the set.

    The set can depend on both.
    """
    a, b, x, y = _element_variables(g.sort)
    leaves = t.and_(g.path(a, x), is_member(x), g.edge(x, y), t.not_(is_member(y)), g.path(y, b))
    return _universal_closure(
        t.implies(t.and_(g.path(a, b), is_member(a), t.not_(is_member(b))), t.exists((x, y), leaves))
    )


def _element_variables(sort: Sort) -> Sequence[Term]:
    return [t.var(LogicVariable("a", i), sort) for i in range(_FIRST_GRAPH_VARIABLE)]


def _universal_closure(law: Term) -> Term:
    return t.renumber_bound_variables(t.forall(free_variables(law), law))
