"""Normal forms of formulas: negation normal form, skolemization, and flat universal clauses.

A solver can choose triggers that cover all variables of a flat clause, but not if quantifiers are inside disjunctions.
"""

import itertools
from collections import Counter
from collections.abc import Callable
from functools import cache

from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Origin, Skolem, Sort
from quorate.prove.logic.terms import Term

_MAX_CLAUSES = 24  # a disjunction that would distribute into more clauses is left as it is


def negation_normal_form(term: Term, positive: bool = True) -> Term:
    """The negation normal form. An equivalence that contains quantifiers is split into implications."""
    match term.op:
        case "not":
            return negation_normal_form(term.args[0], not positive)
        case "and" | "or":
            parts = [negation_normal_form(a, positive) for a in term.args]
            return t.and_(*parts) if (term.op == "and") == positive else t.or_(*parts)
        case "iff" if term.quantified:
            a, b = term.args
            both = (t.implies(a, b), t.implies(b, a)) if positive else (t.or_(a, b), t.or_(t.not_(a), t.not_(b)))
            return t.and_(*(negation_normal_form(part) for part in both))
        case "forall" | "exists":
            body = negation_normal_form(term.args[0], positive)
            return (t.forall if (term.op == "forall") == positive else t.exists)(term.bound, body)
        case _:
            return term if positive else t.not_(term)


def skolemize(term: Term, constant: Callable[[Sort], Term]) -> Term:
    """A formula in negation normal form, with constants for existential variables outside of all universal ones."""
    match term.op:
        case "and" | "or":
            return t.rebuild(term, tuple(skolemize(a, constant) for a in term.args))
        case "exists":
            values = {v.name: constant(v.sort) for v in term.bound}
            return skolemize(t.substitute(term.args[0], values), constant)
        case _:
            return term


def _skolemize_sharing(formula: Term, constant: Callable[[Sort], Term]) -> Term:
    """Like `skolemize`, but the cases of a disjunction use the same constants, so there are fewer terms to try.

    This is right because `(exists x: p(x)) or (exists y: q(y))` is equivalent to `exists x: p(x) or q(x)`. The parts
    of a conjunction, and nested quantifiers, get different constants.
    """
    numbered = cache(lambda sort, _number: constant(sort))

    def rewrite(f: Term, taken: Counter[Sort]) -> Term:
        """`taken` counts the constants that the formula must not use. It then counts those of the formula too."""
        match f.op:
            case "and" if f.quantified:
                return t.and_(*[rewrite(a, taken) for a in f.args])
            case "or" if f.quantified:
                own = [taken.copy() for _ in f.args]
                found = t.or_(*map(rewrite, f.args, own))
                for each in own:
                    taken |= each
                return found
            case "exists":
                values = {}
                for v in f.bound:
                    values[v.name] = numbered(v.sort, taken[v.sort])
                    taken[v.sort] += 1
                return rewrite(t.substitute(f.args[0], values), taken)
            case _:
                return f

    return rewrite(formula, Counter())


def drop_existential_disjuncts(goal: Term) -> Term:
    """A disjunction without its existential parts, which implies the whole.

    In `(exists p: Step(p)) or unchanged`, the negation of the first part can give a solver new terms without end.
    """
    return t.or_(*(part for part in goal.args if part.op != "exists")) if goal.op == "or" else goal


def to_clauses(formula: Term, origin: Origin, *, compact: bool = False) -> tuple[Term, ...]:
    """Formulas whose conjunction is equisatisfiable with `formula`, as flat universal clauses where possible.

    The new constants belong to `origin`, so they differ from those of other formulas.
    `compact` gives fewer constants, and fewer clauses without quantifiers.
    """
    numbers = itertools.count(1)

    def constant(sort: Sort) -> Term:
        return t.app(Skolem(origin, next(numbers)), (), sort)

    apart = t.renumber_bound_variables(
        formula, "u"
    )  # siblings may share variables, which would collide in one flat clause
    opened = (_skolemize_sharing if compact else skolemize)(negation_normal_form(apart), constant)
    named = _label_quantified_disjuncts(opened, lambda: constant(t.BOOL))
    flatten = _compact_clauses if compact else _flatten_clauses
    return tuple(t.forall(bound, body) for part in named for bound, body in flatten(part))


def to_skolem_clauses(formula: Term, origin: Origin) -> tuple[Term, ...]:
    """Like `to_clauses`, but in Skolem normal form: all witnesses are functions, and all quantifiers are in front.

    Only a quantifier in the argument of an atom stays where it is.
    """
    numbers = itertools.count(1)
    variables: list[Term] = []

    def new(sort: Sort, free: frozenset[t.Name] = frozenset()) -> Term:
        return t.app(Skolem(origin, next(numbers)), tuple(v for v in variables if v.name in free), sort)

    def matrix(f: Term) -> Term:
        match f.op:
            case "and" | "or":
                return t.rebuild(f, tuple(map(matrix, f.args)))
            case "forall":
                variables.extend(f.bound)
                return t.forall(f.bound, matrix(f.args[0]))
            case "exists":
                return matrix(t.substitute(f.args[0], {v.name: new(v.sort, f.free) for v in f.bound}))
            case _:
                return f

    apart = t.renumber_bound_variables(
        negation_normal_form(formula), "u"
    )  # in this order, because the normal form copies quantifiers
    parts = [matrix(part) for part in _label_quantified_disjuncts(skolemize(apart, new), lambda: new(t.BOOL))]
    return tuple(t.forall(bound, body) for part in parts for bound, body in _flatten_clauses(part, lazily=True))


def _label_quantified_disjuncts(f: Term, name: Callable[[], Term]) -> list[Term]:
    """The conjuncts of a formula. In a disjunction, parts with quantifiers get labels, which avoids distribution."""
    if f.op == "and":
        return [part for a in f.args for part in _label_quantified_disjuncts(a, name)]
    if f.op != "or" or sum(a.quantified for a in f.args) < 2:
        return [f]
    choices: list[Term] = []
    parts: list[Term] = []
    for a in f.args:
        if not a.quantified:
            choices.append(a)
            continue
        label = name()
        choices.append(label)
        parts += [t.or_(t.not_(label), part) for part in _label_quantified_disjuncts(a, name)]
    return [t.or_(*choices), *parts]


_Clause = tuple[tuple[Term, ...], Term]


def _flatten_clauses(f: Term, lazily: bool = False) -> list[_Clause]:
    """The conjuncts of a formula, each as universal variables and a body.

    `lazily`: a disjunction is distributed only over its parts with quantifiers.
    """
    match f.op:
        case "and" if not (lazily and _has_skolem_function(f)):
            return [clause for a in f.args for clause in _flatten_clauses(a, lazily)]
        case "forall":
            return [(f.bound + bound, body) for bound, body in _flatten_clauses(f.args[0], lazily)]
        case "or":
            return _distribute_disjunction(f, lazily)
        case "true":
            return []
        case _:
            return [((), f)]


def _compact_clauses(f: Term) -> list[_Clause]:
    """Like `_flatten_clauses`, but parts without quantifiers stay whole, and the others are always split.

    An equality of records would otherwise use up the limit of clauses, and leave the quantifiers around it nested.
    """
    if f.op == "forall":
        return [(f.bound + bound, body) for bound, body in _compact_clauses(f.args[0])]
    if not f.quantified or f.op not in ("and", "or"):
        return [((), f)] * (f is not t.TRUE)
    if f.op == "and":
        whole = t.and_(*(a for a in f.args if not a.quantified))
        return [clause for a in (whole, *(a for a in f.args if a.quantified)) for clause in _compact_clauses(a)]
    found: list[_Clause] = [((), t.FALSE)]
    for a in f.args:
        parts = _compact_clauses(a)
        parts = [((), a)] if len(found) > 1 and len(found) * len(parts) > _MAX_CLAUSES else parts
        found = [(b + c, t.or_(x, y)) for b, x in found for c, y in parts]
    return found


def _has_skolem_function(f: Term) -> bool:
    """Whether a formula without quantifiers mentions a Skolem function."""
    return not f.quantified and any(x.args and isinstance(x.name, Skolem) for x in t.subterms(f))


def _distribute_disjunction(f: Term, lazily: bool) -> list[_Clause]:
    found: list[_Clause] = [((), t.FALSE)]
    for a in f.args:
        parts = [((), a)] if lazily and not a.quantified else _flatten_clauses(a, lazily)
        if len(found) * len(parts) > _MAX_CLAUSES:
            merged = tuple(dict.fromkeys(v for bound, _ in parts for v in bound)), t.and_(*(body for _, body in parts))
            parts = [merged if lazily else ((), a)]
        found = [(b + c, t.or_(x, y)) for b, x in found for c, y in parts]
    return [(bound, body) for bound, body in found if body.op != "true"]
