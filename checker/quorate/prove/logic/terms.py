"""Many-sorted first-order terms. `evaluate` builds them; `smtlib` writes them as text, and `grounding` expands them.

The constructors apply simple simplifications, so later stages need not. The module depends on no solver.
"""

import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Literal
from weakref import WeakValueDictionary

from quorate.language import types as ty
from quorate.prove.logic.symbols import BuiltIn, BuiltInKind, Element, LogicVariable, Membership, PlainSymbol, Sort
from quorate.support.frozen import frozen

Op = Literal[
    "var", "app", "int", "true", "false", "not", "and", "or", "iff", "eq", "ite", "le", "add", "sub", "mul",
    "div", "mod", "forall", "exists", "count", "sum",
]  # fmt: skip
Arithmetic = Literal["add", "sub", "mul", "div", "mod"]

TOTALS: tuple[Op, ...] = ("count", "sum")
BOOL = ty.Bool()
INT = ty.Int()


@frozen
class Rank:
    """The key of a `max` or `min`. `present` is false if the key is `none`, which is below every value.

    For a `choose`, all keys are `none`.
    """

    kind: Literal["max", "min", "choose"]
    present: Term
    key: Term


@frozen
class Selection:
    """The definition of a choice: values of the `variables` that satisfy `member`, and have an extreme `rank`.

    Its terms have no free variables but these and the `parameters`. With a rank, the choice is arbitrary among equal
    keys, and if there is no member. Without one, it is the element that represents a set, map or sequence.
    """

    parameters: tuple[Term, ...]
    variables: tuple[Term, ...]
    member: Term
    rank: Rank | None

    @cached_property
    def _digest(self) -> int:
        return hash((self.parameters, self.variables, self.member, self.rank))

    def __hash__(self) -> int:
        return self._digest


@frozen
class Choice:
    """The function from the parameters of a selection to one of its variables (see `choices`).

    Without a `variable`, it is the relation that says that the selection has a member.
    """

    selection: Selection
    variable: int | None


@frozen
class Paths:
    """The relation that a graph has a path, perhaps without edges, from one element to another.

    The `member` of the selection says that there is an edge from its first variable to its second. The arguments are
    the parameters of the selection, the start and the end.
    """

    selection: Selection


Symbol = PlainSymbol | Choice | Paths
Name = LogicVariable | Symbol | int | None


@dataclass(eq=False, slots=True, weakref_slot=True)  # not frozen, because it would take twice as long to make
class Term:
    """A term of sort `sort`. `name` is the variable, the applied symbol or the integer, and None for other terms.

    `bound` are the variables of a quantifier, whose body is its argument. `le` compares integers or elements of an
    order. Variable names are unique in their context, so substitution cannot capture variables. `quantified`: the term
    contains a quantifier. `count` is the number of values of its variables that satisfy its argument, and `sum` adds
    up its argument for all of them.

    Terms are hash-consed: equal ones are the same object. So only the functions of this module may make them.
    """

    op: Op
    sort: Sort
    name: Name
    args: tuple[Term, ...]
    bound: tuple[Term, ...]
    free: frozenset[Name]
    quantified: bool

    @property
    def symbol(self) -> Symbol:
        """The symbol of an application."""
        assert self.name is not None and not isinstance(self.name, (int, LogicVariable))
        return self.name

    @property
    def number(self) -> int:
        """The value of an integer."""
        assert isinstance(self.name, int)
        return self.name

    def __reduce__(self) -> tuple[object, ...]:
        return _intern_term, (self.op, self.sort, self.name, self.args, self.bound)


_NO_NAMES = frozenset[Name]()
_TERMS = WeakValueDictionary[tuple[object, ...], Term]()
_INTERN_LOCK = threading.Lock()


def _intern_term(
    op: Op, sort: Sort, name: Name = None, args: tuple[Term, ...] = (), bound: tuple[Term, ...] = ()
) -> Term:
    key = (op, args, bound) if name is None else (name, args, sort)  # without a name, the sort follows from the rest
    if (known := _TERMS.get(key)) is not None:
        return known
    free, quantified = _NO_NAMES if op != "var" else frozenset((name,)), bool(bound)
    for a in args:
        quantified |= a.quantified
        if a.free is not free:
            free = free | a.free if free else a.free
    if bound:
        free = free - {v.name for v in bound}
    with _INTERN_LOCK:
        return _TERMS.setdefault(key, Term(op, sort, name, args, bound, free, quantified))


TRUE = _intern_term("true", BOOL)
FALSE = _intern_term("false", BOOL)


def truth(value: bool) -> Term:
    return TRUE if value else FALSE


def var(name: LogicVariable, sort: Sort) -> Term:
    return _intern_term("var", sort, name)


def app(name: Symbol, args: tuple[Term, ...], sort: Sort) -> Term:
    """A function or relation applied to arguments, or a constant without arguments."""
    return _intern_term("app", sort, name, args)


def built_in(kind: BuiltInKind, sort: Sort, *args: Term) -> Term:
    """A built-in symbol of a sort, applied to its arguments."""
    return app(BuiltIn(kind, sort), args, BOOL if kind == "continues" else INT if kind == "size" else sort)


def in_quorum(element: Term, quorum: Term) -> Term:
    return app(Membership(quorum.sort), (element, quorum), BOOL)


def integer(value: int) -> Term:
    return _intern_term("int", INT, value)


def not_(a: Term) -> Term:
    if a.op == "true":
        return FALSE
    if a.op == "false":
        return TRUE
    return a.args[0] if a.op == "not" else _intern_term("not", BOOL, args=(a,))


def _flatten_junction(op: Literal["and", "or"], items: Iterable[Term], zero: Term, one: Term) -> Term:
    found: dict[Term, None] = {}
    for item in items:
        for part in item.args if item.op == op else (item,):
            if part is zero:
                return zero
            if part is not one:
                found[part] = None
    parts = tuple(found)
    for part in parts:
        if part.op == "not" and part.args[0] in found:
            return zero
    return one if not parts else parts[0] if len(parts) == 1 else _intern_term(op, BOOL, args=parts)


def and_(*items: Term) -> Term:
    return _flatten_junction("and", items, FALSE, TRUE)


def or_(*items: Term) -> Term:
    return _flatten_junction("or", items, TRUE, FALSE)


def implies(a: Term, b: Term) -> Term:
    return or_(*(map(not_, a.args) if a.op == "and" else (not_(a),)), b)


def iff(a: Term, b: Term) -> Term:
    if a.op in ("true", "false") or b.op in ("true", "false"):
        return and_(implies(a, b), implies(b, a))
    if a == b:
        return TRUE
    return _intern_term("iff", BOOL, args=(a, b))


def eq(a: Term, b: Term) -> Term:
    if isinstance(a.sort, ty.Bool):
        return iff(a, b)
    if a == b:
        return TRUE
    if a.op == b.op == "int" or (isinstance(a.name, Element) and isinstance(b.name, Element)):
        return FALSE
    return _intern_term("eq", BOOL, args=(a, b))


def ite(c: Term, a: Term, b: Term) -> Term:
    if c.op == "true" or a == b:
        return a
    if c.op == "false":
        return b
    if isinstance(a.sort, ty.Bool):
        return and_(implies(c, a), or_(c, b))
    if b.op == "ite" and b.args[0] == c:
        return ite(c, a, b.args[2])
    return _intern_term("ite", a.sort, args=(c, a, b))


def le(a: Term, b: Term) -> Term:
    """`a <= b` for integers, or for elements of one order."""
    if a == b:
        return TRUE
    if a.op == "int" and b.op == "int":
        return truth(a.number <= b.number)
    return _intern_term("le", BOOL, args=(a, b))


def lt(a: Term, b: Term) -> Term:
    return not_(le(b, a))


def compute_arithmetic(op: Arithmetic, x: int, y: int) -> int:
    """The result of an operation as SMT-LIB defines it: a remainder is never negative. Division by zero gives zero."""
    match op:
        case "add":
            return x + y
        case "sub":
            return x - y
        case "mul":
            return x * y
        case "div":
            return (x - x % abs(y)) // y if y else 0
        case "mod":
            return x % abs(y) if y else 0


def arithmetic(op: Arithmetic, a: Term, b: Term) -> Term:
    if a.op == "int" and b.op == "int":
        return integer(compute_arithmetic(op, a.number, b.number))
    if b.op == "int" and b.number == 0 and op in ("add", "sub"):
        return a
    if op == "add" and a.op == "sub" and a.args[1] == b:
        return a.args[0]
    return _intern_term(op, INT, args=(a, b))


def _make_quantifier(op: Literal["forall", "exists"], variables: Iterable[Term], body: Term) -> Term:
    used = tuple(v for v in variables if v.name in body.free)
    if not used:
        return body  # sorts are not empty
    if body.op == op:
        return _intern_term(op, BOOL, args=body.args, bound=used + body.bound)
    return _intern_term(op, BOOL, args=(body,), bound=used)


def forall(variables: Iterable[Term], body: Term) -> Term:
    return _make_quantifier("forall", variables, body)


def exists(variables: Iterable[Term], body: Term) -> Term:
    """`exists k: 2 * k == n` becomes `2 * (n / 2) == n`, because a solver has no term to try for `k`."""
    variables = tuple(variables)
    for sides in (x.args for x in (body.args if body.op == "and" else (body,)) if x.op == "eq"):
        for product, whole in (pair for pair in (sides, sides[::-1]) if pair[0].op == "mul"):
            for factor, k in (product.args, product.args[::-1]):
                if factor.op == "int" and factor.number > 0 and k in variables and k.name not in whole.free:
                    return exists(variables, substitute(body, {k.name: arithmetic("div", whole, factor)}))
    return _make_quantifier("exists", variables, body)


def eliminate_equated_variables(formula: Term) -> Term:
    """`exists x: x == e and p(x)` becomes `p(e)`, also in a disjunction, and if the equation is conditional."""
    if formula.op == "or":
        return or_(*map(eliminate_equated_variables, formula.args))
    if formula.op != "exists":
        return formula
    variables, body = formula.bound, eliminate_equated_variables(formula.args[0])
    for same in (body, _resolve_conjuncts(body)):
        for variable, value in _defining_equations(variables, same):
            others = (each for each in variables if each != variable)
            return eliminate_equated_variables(exists(others, substitute(same, {variable.name: value})))
    return exists(variables, body)


def eliminate_conditionally_equated_integers(formula: Term) -> Term:
    """`exists n: c and (not c or n == e) and p(n)` becomes `c and p(e)`, also in a disjunction.

    An equality of options, or of enums with fields, has this form. A solver sees only equations without a condition.
    """
    if formula.op == "or":
        return or_(*map(eliminate_conditionally_equated_integers, formula.args))
    if formula.op != "exists" or not (integers := [v for v in formula.bound if v.sort == INT]):
        return formula
    body = formula.args[0]
    is_hidden = {*_defining_equations(integers, _resolve_conjuncts(body))} - {*_defining_equations(integers, body)}
    return eliminate_equated_variables(formula) if is_hidden else formula


def conjuncts(formula: Term) -> tuple[Term, ...]:
    return formula.args if formula.op == "and" else (formula,)


def _defining_equations(variables: Sequence[Term], body: Term) -> Iterator[tuple[Term, Term]]:
    """Each of the variables that a conjunct equates with a term without it, and that term."""
    for sides in (x.args for x in conjuncts(body) if x.op == "eq"):
        yield from ((v, value) for v, value in (sides, sides[::-1]) if v in variables and v.name not in value.free)


def _resolve_conjuncts(formula: Term) -> Term:
    """An equivalent conjunction in which no disjunction has a case that another conjunct denies."""
    if formula.op != "and":
        return formula
    known = {*formula.args}
    found = and_(*(or_(*(a for a in x.args if not_(a) not in known)) if x.op == "or" else x for x in formula.args))
    return formula if found is formula else _resolve_conjuncts(found)


def count(variables: tuple[Term, ...], member: Term) -> Term:
    if not variables or member.op == "false":
        return ite(member, integer(1), integer(0))
    return _intern_term("count", INT, args=(member,), bound=variables)


def total(variables: tuple[Term, ...], term: Term) -> Term:
    return _intern_term("sum", INT, args=(term,), bound=variables) if variables and term != integer(0) else term


# --- traversal --------------------------------------------------------------------------------------


def rebuild(term: Term, args: tuple[Term, ...]) -> Term:
    """The term with new arguments, simplified."""
    match term.op:
        case "var" | "int" | "true" | "false":
            return term
        case "app":
            return app(term.symbol, args, term.sort)
        case "not":
            return not_(args[0])
        case "and":
            return and_(*args)
        case "or":
            return or_(*args)
        case "iff" | "eq":
            return eq(args[0], args[1])
        case "ite":
            return ite(*args)
        case "le":
            return le(args[0], args[1])
        case "add" | "sub" | "mul" | "div" | "mod":
            return arithmetic(term.op, args[0], args[1])
        case "forall" | "exists":
            return _make_quantifier(term.op, term.bound, args[0])
        case "count":
            return count(term.bound, args[0])
        case "sum":
            return total(term.bound, args[0])


def substitute(term: Term, values: Mapping[Name, Term]) -> Term:
    """The term with free variables replaced by the terms given for their names."""
    memo: dict[Term, Term] = {}

    def walk(t: Term) -> Term:
        if t.free.isdisjoint(values):
            return t
        if t.op == "var":
            return values[t.name]
        if t not in memo:
            memo[t] = rebuild(t, tuple(map(walk, t.args)))
        return memo[t]

    return walk(term)


def variable_equations(f: Term, holds: bool) -> Iterator[tuple[Term, Term]]:
    """Each variable to which an atom with this truth value gives a value, and that value."""
    if f.op == "var":
        yield f, truth(holds)
    elif f.op in ("eq", "iff") and holds:
        yield from ((v, other) for v, other in (f.args, f.args[::-1]) if v.op == "var")


def require_closed(formula: Term) -> None:
    """Raise an internal error if a fact or a goal has a free variable, which would leave its meaning open."""
    if formula.free:
        raise AssertionError(f"a formula has free variables: {', '.join(sorted(map(str, formula.free)))}")


def subterms(term: Term) -> Iterator[Term]:
    """All distinct subterms, outermost first."""
    seen = {term}
    stack = [term]
    while stack:
        t = stack.pop()
        yield t
        for a in t.args:
            if a not in seen:
                seen.add(a)
                stack.append(a)


def renumber_bound_variables(
    term: Term, series: Literal["u", "x"] = "x", start: int = 0, free: Mapping[Name, Term] | None = None
) -> Term:
    """The term with its bound variables numbered from `start`. Formulas that differ only in their names become equal.

    `free` has new names for free variables.
    """
    count = start

    def walk(t: Term, names: Mapping[Name, Term]) -> Term:
        nonlocal count
        if t.op == "var":
            return names.get(t.name, t)
        if not t.free and not t.quantified:
            return t
        if t.bound:
            fresh = tuple(var(LogicVariable(series, count + i), v.sort) for i, v in enumerate(t.bound))
            count += len(fresh)
            names = {**names, **{v.name: f for v, f in zip(t.bound, fresh, strict=True)}}
            args = tuple(walk(a, names) for a in t.args)
            return _intern_term(t.op, t.sort, t.name, args, fresh)
        return _intern_term(t.op, t.sort, t.name, tuple([walk(a, names) for a in t.args]))

    return walk(term, free or {})


def map_quantified(formula: Term, change: Callable[[Term, tuple[Term, ...]], Term]) -> Term:
    """Rebuilds each part that contains a quantifier, once. `change` gets the part and its new arguments."""

    memo: dict[Term, Term] = {}

    def walk(f: Term) -> Term:
        if f.quantified and f not in memo:
            memo[f] = change(f, tuple(map(walk, f.args)))
        return memo.get(f, f)

    return walk(formula)
