"""Choice functions: `max`, `min`, `choose`, and the element that represents a set, map or sequence.

Each is a total function of the terms in its definition, so mentions that differ only in these terms share a symbol.
The symbol carries the definition (`terms.Selection`). Its axiom is a conservative extension: whatever the state is,
some function satisfies it.

The graph of a `reach` is a function of the terms in its edges in the same way. `planning.reach` has its laws.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
from functools import cache, lru_cache, partial
from itertools import combinations_with_replacement

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import (
    Arbitrary,
    BuiltIn,
    CollectionSort,
    Element,
    FoldedDefinition,
    LogicVariable,
    Sort,
    SpecVariable,
    Uninterpreted,
)
from quorate.prove.logic.terms import Choice, Name, Paths, Rank, Selection, Term
from quorate.support.frozen import frozen

CHOOSE_RANK = Rank("choose", t.FALSE, t.integer(0))
"""The rank of a `choose`."""

_WITNESS_RANK = Rank("min", t.FALSE, t.integer(0))
"""The rank of a choice of any member. Unlike a `choose`, it can differ for equal sets."""


@frozen
class AppliedChoice:
    """A selection applied to arguments."""

    selection: Selection
    arguments: tuple[Term, ...]

    @property
    def values(self) -> tuple[Term, ...]:
        """The term for each variable of the selection."""
        numbered = enumerate(self.selection.variables)
        return tuple(t.app(Choice(self.selection, i), self.arguments, v.sort) for i, v in numbered)

    @property
    def exists(self) -> Term:
        """The formula stating that there is a member to choose."""
        s = self.selection
        if s.rank is None or _is_inhabited(s):
            return t.TRUE
        return t.app(Choice(s, None), self.arguments, t.BOOL)


def make_choice(
    variables: Sequence[Term], member: Term, rank: Rank | None = None, constants: AbstractSet[str] = frozenset()
) -> AppliedChoice:
    """The choice of values for the variables. Without a rank, a member must exist in every state.

    The `constants` stay in the definition of a `max` by an order, and do not become arguments. If the order has no end,
    `m[t] != c` has finitely many solutions only because `c` is the initial value, so the axiom is false for other ones.
    """
    needs_an_end = rank is not None and rank.kind == "max" and isinstance(rank.key.sort, ty.Order)
    is_kept = partial(is_constant, constants) if needs_an_end else lambda _: False
    return _lambda_lift(Selection((), tuple(variables), member, rank), is_kept)


def representative(variable: Term, equal: Term, constants: AbstractSet[str]) -> Term:
    """The element that represents a value, as the formula `equal` says.

    The `constants` do not become arguments, because they can bound the keys of maps. With a greater bound, the axiom
    would ask one element to have two values. With a smaller one, a set that comes from all maps could be infinite.
    """
    return _lambda_lift(Selection((), (variable,), equal, None), partial(is_constant, constants)).values[0]


def is_representative(x: Term) -> bool:
    """Whether the term is the element that represents a computed set, map or sequence. A finite scope may lack it."""
    return isinstance(x.name, Choice) and x.name.selection.rank is None


def may_be_unbounded(s: Selection) -> bool:
    """Whether there can be members, but none with an extreme key. Sorts and orders are finite in every instance."""
    is_infinite = any(isinstance(v.sort, ty.Int | CollectionSort) for v in s.variables)
    if s.rank is None or s.rank == CHOOSE_RANK or s.rank.key.sort != t.INT or not is_infinite:
        return False
    return not _has_limit(s.member, s.rank.key, s.rank.kind, frozenset(v.name for v in s.variables))


def _has_limit(formula: Term, key: Term, side: str, unlimited: frozenset[Name]) -> bool:
    """Whether the form of a formula shows that the key has an upper limit, for `max`, or a lower one.

    All variables but the `unlimited` ones have finitely many values where the formula is true. So has a term over them,
    and so have the limits of finitely many cases together.
    """
    match formula.op:
        case "and" | "or":
            return (any if formula.op == "and" else all)(_has_limit(x, key, side, unlimited) for x in formula.args)
        case "le" | "eq":
            pair = formula.args if side == "max" else formula.args[::-1]
            pairs = (pair, pair[::-1]) if formula.op == "eq" else (pair,)
            return any(x == key and limit.free.isdisjoint(unlimited) for x, limit in pairs)
        case "not" if formula.args[0].op == "le":
            return _has_limit(t.le(*formula.args[0].args[::-1]), key, side, unlimited)
        case "exists":
            body, inner = formula.args[0], unlimited | {v.name for v in formula.bound}
            finite = {
                v.name
                for v in formula.bound
                if isinstance(v.sort, ty.Sort | ty.Enum | ty.Bool)
                or (v.sort == t.INT and _has_limit(body, v, "min", inner) and _has_limit(body, v, "max", inner))
            }
            return _has_limit(body, key, side, inner - finite)
        case _:
            return False


def _key_bounds(s: Selection, side: str) -> list[Term]:
    """The terms that the keys of the members do not exceed, for `max`, or do not fall below."""
    assert s.rank is not None
    own, step = {v.name for v in s.variables}, 1 if side == "max" else -1
    comparisons = (x.args[::step] for x in t.conjuncts(s.member) if x.op == "le")
    return [limit for key, limit in comparisons if key == s.rank.key and limit.free.isdisjoint(own)]


# --- conditions -------------------------------------------------------------------------------------


def name_conditions(formula: Term, *, with_variables: bool) -> Term:
    """The formula with a relation in place of each quantifier inside a term, as in `if exists x: p(x) then a else b`.

    The relation says that the choice of such an `x` has a member. By its axiom, which `condition_axioms` returns, it is
    equivalent to the quantifier. Copies of a condition get one relation and one witness, in all formulas. Otherwise
    a solver must prove that the copies agree, and a normal form cannot reach their quantifiers. Conditions with free
    variables are replaced only `with_variables`. The formula must have no sums or sizes.
    """

    @cache
    def rewrite(x: Term, is_in_term: bool) -> Term:
        if not x.quantified:
            return x
        if not x.bound:
            is_connective = x.op in ("not", "and", "or", "iff")
            return t.rebuild(x, tuple(rewrite(a, is_in_term or not is_connective) for a in x.args))
        body = rewrite(x.args[0], False)
        if not is_in_term or (x.free and not with_variables):
            return t.rebuild(x, (body,))
        member = body if x.op == "exists" else t.not_(body)
        has_member = _lambda_lift(Selection((), x.bound, member, _WITNESS_RANK), lambda _: True).exists
        return has_member if x.op == "exists" else t.not_(has_member)

    return rewrite(formula, False)


def condition_axioms(formulas: Iterable[Term]) -> list[Axiom]:
    """The axioms of the relations that `name_conditions` has put into the formulas."""
    found: dict[AppliedChoice, Axiom] = {}
    todo = [*formulas]
    while todo:
        for chosen in _choices_in(todo.pop()):
            if chosen.selection.rank == _WITNESS_RANK and chosen not in found:
                found[chosen] = _choice_axiom(chosen)
                todo.append(found[chosen].body)
    return [*found.values()]


# --- graphs -----------------------------------------------------------------------------------------


@frozen
class Graph:
    """The selection of a `Paths`, applied to arguments."""

    selection: Selection
    arguments: tuple[Term, ...]

    @property
    def sort(self) -> Sort:
        return self.selection.variables[0].sort

    def path(self, start: Term, end: Term) -> Term:
        return t.app(Paths(self.selection), (*self.arguments, start, end), t.BOOL)

    @property
    def edges(self) -> Selection:
        """Two variables, and the formula stating that there is an edge from the first to the second."""
        return _substitute_arguments(AppliedChoice(self.selection, self.arguments))

    def edge(self, start: Term, end: Term) -> Term:
        """The formula for two variables of the series `a`, which no quantifier in it binds."""
        return _substitute_variables(self.edges, (start, end)).member

    def with_variables(self, start: int) -> Graph:
        """The graph with variables, numbered from `start`, in place of the arguments that are not closed."""
        return Graph(
            self.selection, _generalize_arguments(AppliedChoice(self.selection, self.arguments), start).arguments
        )


def make_graph(start: Term, end: Term, edge: Term) -> Graph:
    """The graph with an edge from one variable to the other if they satisfy the formula."""
    lifted = _lambda_lift(Selection((), (start, end), edge, None), lambda _: False)
    return Graph(lifted.selection, lifted.arguments)


def graph_of(path: Term) -> Graph:
    """The graph in an application of `Paths`."""
    assert isinstance(path.name, Paths)
    return Graph(path.name.selection, path.args[:-2])


def graphs_in(formula: Term) -> Iterator[Graph]:
    """The graphs whose paths a formula mentions, with variables in place of the arguments that are not closed."""
    for x in t.subterms(formula):
        if isinstance(x.name, Paths):
            yield graph_of(x).with_variables(0)


# --- lambda lifting ---------------------------------------------------------------------------------


def _lambda_lift(found: Selection, is_kept: Callable[[Term], bool]) -> AppliedChoice:
    """The selection as a function of its terms, except those that are kept.

    If a sum or size quantifies over collections, all terms but variables are kept. A term can bound the keys of maps,
    and with a smaller bound the sum could be infinite, which contradicts the laws of sums.
    """
    totals = [x for part in _selection_terms(found) for x in t.subterms(part) if x.op in t.TOTALS]
    keeps_all = any(isinstance(v.sort, CollectionSort) for total in totals for x in t.subterms(total) for v in x.bound)
    lifting = _LambdaLifter(bool(totals), lambda x: keeps_all or is_kept(x))
    inner = frozenset(v.name for v in found.variables)
    lifted = _with_terms(found, found.variables, [lifting.lift(part, inner) for part in _selection_terms(found)])
    selection = replace(_renumber_variables(lifted, 0), parameters=tuple(lifting.parameters.values()))
    return AppliedChoice(_intern_selection(selection), tuple(lifting.parameters))


class _LambdaLifter:
    """Replaces the greatest scalars that do not depend on bound variables by parameters."""

    def __init__(self, counts: bool, is_kept: Callable[[Term], bool]) -> None:
        self.counts, self.is_kept = counts, is_kept
        self.parameters: dict[Term, Term] = {}
        self.cache: dict[Term, Term] = {}

    def lift(self, x: Term, inner: frozenset[Name]) -> Term:
        if x not in self.cache:
            if x.free.isdisjoint(inner) and self.is_argument(x):
                self.cache[x] = self.parameters[x] = t.var(LogicVariable("p", len(self.parameters)), x.sort)
            else:
                inner |= {v.name for v in x.bound}
                self.cache[x] = t.rebuild(x, tuple(self.lift(a, inner) for a in x.args))
        return self.cache[x]

    def is_argument(self, x: Term) -> bool:
        if x.op == "var":
            return True
        if x.sort == t.INT and self.counts:
            return False  # counting has to see which bounds are constant
        is_literal = x.op == "int" or (isinstance(x.name, BuiltIn | Element) and not x.args)
        return x.sort != t.BOOL and not x.quantified and not is_literal and not self.is_kept(x)


def is_constant(constants: AbstractSet[str], x: Term) -> bool:
    """Whether the term is made of these constants, or has a folded definition, which may be one."""
    owners = [y.name.owner for y in t.subterms(x) if isinstance(y.name, Uninterpreted)]
    if any(isinstance(owner, FoldedDefinition) for owner in owners):
        return True
    return not x.free and all(
        isinstance(owner, Arbitrary | CollectionSort) or (isinstance(owner, SpecVariable) and owner.name in constants)
        for owner in owners
    )


@lru_cache(maxsize=1024)
def _intern_selection(selection: Selection) -> Selection:
    """One object for equal selections, which makes it cheap to compare their symbols."""
    return selection


def _selection_terms(s: Selection) -> tuple[Term, ...]:
    return (s.member,) if s.rank is None else (s.member, s.rank.present, s.rank.key)


def _with_terms(s: Selection, variables: tuple[Term, ...], parts: Sequence[Term]) -> Selection:
    return Selection(s.parameters, variables, parts[0], s.rank and Rank(s.rank.kind, *parts[1:]))


def _renumber_variables(s: Selection, start: int) -> Selection:
    """The selection with its own variables and all bound ones numbered from `start`."""
    own = tuple(t.var(LogicVariable("x", start + i), v.sort) for i, v in enumerate(s.variables))
    names = {v.name: x for v, x in zip(s.variables, own, strict=True)}
    return _with_terms(
        s, own, [t.renumber_bound_variables(part, "x", start + len(own), names) for part in _selection_terms(s)]
    )


def _substitute_variables(s: Selection, values: Sequence[Term]) -> Selection:
    """The member and the rank for these values of the variables."""
    names = {v.name: x for v, x in zip(s.variables, values, strict=True)}
    return _with_terms(s, (), [t.substitute(part, names) for part in _selection_terms(s)])


def _substitute_arguments(chosen: AppliedChoice) -> Selection:
    """The selection with the arguments in place of its parameters. No variable of an argument is captured."""
    free = (name for a in chosen.arguments for name in a.free)
    s = _renumber_variables(
        chosen.selection, 1 + max((n.number for n in free if isinstance(n, LogicVariable)), default=-1)
    )
    names = {p.name: a for p, a in zip(s.parameters, chosen.arguments, strict=True)}
    return replace(
        _with_terms(s, s.variables, [t.substitute(part, names) for part in _selection_terms(s)]), parameters=()
    )


# --- meaning in a finite structure ------------------------------------------------------------------


@lru_cache(maxsize=1024)
def choice_candidates(application: Term) -> tuple[tuple[Term, ...], Term]:
    """Variables, and the formula stating that the choice in this application may take their values.

    In a finite structure, it takes the first such values. The relation of a selection says that there are some.
    """
    assert isinstance(application.name, Choice)
    s = _substitute_arguments(AppliedChoice(application.name.selection, application.args))
    if s.rank is None or application.name.variable is None:
        return s.variables, s.member
    bound = (v.name for part in _selection_terms(s) for x in t.subterms(part) for v in x.bound)
    last = max((n.number for n in (*bound, *(v.name for v in s.variables)) if isinstance(n, LogicVariable)), default=0)
    return s.variables, t.and_(s.member, _is_extreme_formula(_renumber_variables(s, last + 1), s.rank))


def _is_extreme_formula(s: Selection, limit: Rank) -> Term:
    """The formula stating that no member has a key beyond the limit."""
    assert s.rank is not None
    low, high = (s.rank, limit) if limit.kind == "max" else (limit, s.rank)
    at_most = t.implies(low.present, t.and_(high.present, t.le(low.key, high.key)))
    return t.forall(s.variables, t.implies(s.member, at_most))


# --- axioms -----------------------------------------------------------------------------------------


@frozen
class Axiom:
    """A `body` that is true for all values of the variables. A solver needs it where one of the triggers occurs."""

    variables: tuple[Term, ...]
    triggers: tuple[Term, ...]
    body: Term
    of: AppliedChoice

    @property
    def formula(self) -> Term:
        return t.forall(self.variables, self.body)


def choice_axioms(formula: Term) -> tuple[Axiom, ...]:
    """The axioms of the choices in a formula, and of those in these axioms.

    Closed arguments get an instance, since a quantifier could lead the query out of a decidable fragment.
    """
    found: dict[AppliedChoice, Axiom] = {}
    todo = [formula]
    while todo:
        for chosen in _choices_in(todo.pop()):
            if chosen not in found:
                found[chosen] = _choice_axiom(chosen)
                todo.append(found[chosen].body)
    return tuple(found.values())


def with_axioms(formula: Term) -> Term:
    """An equivalent formula that shows all that its choices and graphs depend on."""
    own = [axiom.formula for axiom in choice_axioms(formula)]
    edges = dict.fromkeys(x.name for f in (formula, *own) for x in t.subterms(f) if isinstance(x.name, Paths))
    own += [_edges_are_paths(each.selection) for each in edges]
    return t.and_(formula, *own) if own else formula


def _edges_are_paths(s: Selection) -> Term:
    path = Graph(s, s.parameters).path(*s.variables)
    return t.forall(path.args, t.implies(with_axioms(s.member), path))


def choose_applications(found: Iterable[Axiom]) -> tuple[AppliedChoice, ...]:
    """The `choose`s that these axioms are about."""
    return tuple(axiom.of for axiom in found if axiom.of.selection.rank == CHOOSE_RANK)


def choose_congruence_axioms(mentions: Iterable[AppliedChoice]) -> Iterator[Term]:
    """For each two `choose`s of one type, the formula stating that equal sets give the same element."""
    for one, other in combinations_with_replacement(dict.fromkeys(mentions), 2):
        a, b = _generalize_arguments(one, 0), _generalize_arguments(other, len(one.arguments))
        if a != b and [x.sort for x in a.values] == [x.sort for x in b.values]:
            start = len(a.arguments) + len(b.arguments)
            element = tuple(t.var(LogicVariable("a", start + i), x.sort) for i, x in enumerate(a.values))
            same = t.forall(
                element,
                t.iff(
                    _substitute_variables(_substitute_arguments(a), element).member,
                    _substitute_variables(_substitute_arguments(b), element).member,
                ),
            )
            variables = tuple(x for x in (*a.arguments, *b.arguments) if x.free)
            yield t.forall(variables, t.implies(same, t.and_(*map(t.eq, a.values, b.values))))


def _generalize_arguments(chosen: AppliedChoice, start: int) -> AppliedChoice:
    numbered = enumerate(chosen.arguments, start)
    return AppliedChoice(
        chosen.selection, tuple(t.var(LogicVariable("a", i), x.sort) if x.free else x for i, x in numbered)
    )


def _choices_in(formula: Term) -> Iterator[AppliedChoice]:
    for x in t.subterms(formula):
        if isinstance(x.name, Choice):
            yield AppliedChoice(x.name.selection, x.name.selection.parameters if x.free else x.args)


@lru_cache(maxsize=1024)
def _choice_axiom(chosen: AppliedChoice) -> Axiom:
    """The axiom that, if there is a member, the choice is one, and no member has a more extreme key."""
    s, values, exists = _substitute_arguments(chosen), chosen.values, chosen.exists
    best = _substitute_variables(s, values)
    body = best.member
    if s.rank is not None and best.rank is not None:
        extreme = _is_extreme_formula(s, best.rank)
        if may_be_unbounded(s):
            extreme = t.implies(_is_bounded_formula(s, s.rank), extreme)
        any_member = t.forall(s.variables, t.implies(s.member, exists))
        if s.variables == (s.rank.key,) and s.rank.key.sort == t.INT and _key_bounds(s, s.rank.kind):
            # Instances for which a solver has no term: the neighbour of the choice, and the ends of the range.
            neighbour = t.arithmetic("add" if s.rank.kind == "max" else "sub", values[0], t.integer(1))
            extreme = t.and_(extreme, _is_extreme_formula(_substitute_variables(s, [neighbour]), best.rank))
            ends = (*_key_bounds(s, "min"), *_key_bounds(s, "max"))
            any_member = t.and_(
                any_member, *(t.implies(_substitute_variables(s, [end]).member, exists) for end in ends)
            )
        body = t.and_(any_member, t.implies(exists, t.and_(body, extreme)))
    variables = tuple(a for a in chosen.arguments if a.free)
    return Axiom(variables, values if exists.op == "true" else (*values, exists), body, chosen)


def _is_bounded_formula(s: Selection, rank: Rank) -> Term:
    """The formula stating that the integers among the keys do not go beyond some limit."""
    limit = t.var(LogicVariable("a", 0), t.INT)
    within = t.le(rank.key, limit) if rank.kind == "max" else t.le(limit, rank.key)
    return t.exists((limit,), t.forall(s.variables, t.implies(t.and_(s.member, rank.present), within)))


def _is_inhabited(s: Selection) -> bool:
    """Whether the form of the selection shows a member, as in `j == zero or …`."""
    cases = s.member.args if s.member.op == "or" else (s.member,)
    sides = [pair for case in cases if case.op == "eq" for pair in (case.args, case.args[::-1])]
    return s.member.op == "true" or any((a,) == s.variables and a.name not in b.free for a, b in sides)
