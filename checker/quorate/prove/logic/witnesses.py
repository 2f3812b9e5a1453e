"""Guesses for an integer that a goal must find and only compares, as in `exists t: forall n in Node: term[n] >= t`.

No function has such a *bare* integer as an argument, so a solver has no trigger for it. But a step usually keeps the
witness of an invariant. Only the node that it changes may take over the witness of another, or an end of the range.

A guess cannot prove a false goal. The premises get Skolem functions for their witnesses, which changes no
satisfiability, and each instance of an existential claim implies that claim.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from enum import Enum, auto
from functools import lru_cache
from itertools import count, islice, product

from quorate.prove.logic import terms as t
from quorate.prove.logic.normal_forms import negation_normal_form
from quorate.prove.logic.symbols import NegatedGoal, Origin, Parameter, Skolem, Uninterpreted
from quorate.prove.logic.terms import Term

_MAX_GUESSES = 3  # for one variable; each is a copy of the claim


class Guess(Enum):
    """The witness for the entries that a step changes. All others keep theirs."""

    KEPT = auto()
    COPIED = auto()
    """The witness for a parameter of the step."""
    END = auto()
    """An end of its range."""


def has_guess(goal: Term, premises: Iterable[Term], guess: Guess) -> bool:
    """Whether the goal claims a bare integer for which there is such a guess."""
    if not _has_bare_integer(goal):
        return False
    witnesses = [x for premise in premises for x in name_witnesses(premise, NegatedGoal())[1]]
    return guess_witnesses(goal, witnesses, guess) is not goal


@lru_cache(maxsize=1024)
def name_witnesses(premise: Term, origin: Origin) -> tuple[Term, tuple[Term, ...]]:
    """The premise with a function of the origin for each bare integer that it claims, and their applications.

    The functions have negative numbers, which the normal forms do not use.
    """
    numbers, found = count(-1, -1), list[Term]()

    def name(claim: Term, _variable: Term) -> Sequence[Term]:
        found.append(t.app(Skolem(origin, next(numbers)), _free_variables(claim), t.INT))
        return found[-1:]

    return _instantiate_claims(premise, name), tuple(found)


def guess_witnesses(goal: Term, witnesses: Sequence[Term], guess: Guess) -> Term:
    """A formula that implies the goal. It has guesses in place of the bare integers, if there are any."""

    def applied_to(terms: Sequence[Term]) -> Iterator[Term]:
        for witness in witnesses:
            choices = ([x for x in terms if x.sort == a.sort] for a in witness.args)
            yield from (t.rebuild(witness, arguments) for arguments in product(*choices))

    def values(claim: Term, variable: Term) -> Sequence[Term]:
        own, parts = _free_variables(claim), [*t.subterms(claim)]
        kept = [*islice(applied_to(own), _MAX_GUESSES)]
        changes = [x for x in parts if x.op == "eq" and x.args[0] in own and _is_parameter(x.args[1])]
        changed = {x.args[1] for x in changes}
        match guess:
            case Guess.KEPT:
                return kept
            case Guess.COPIED:
                new = applied_to([x for x in t.subterms(goal) if _is_parameter(x) and x not in changed])
            case Guess.END:
                new = _range_ends(claim, variable)
        is_changed = t.or_(*changes) if changes else t.TRUE
        return [t.ite(is_changed, x, old) for x in islice(new, _MAX_GUESSES) for old in kept or [x]]

    return _instantiate_claims(goal, values)


def _instantiate_claims(formula: Term, values: Callable[[Term, Term], Sequence[Term]]) -> Term:
    """The formula with one of the `values`, if there are any, in place of a bare integer of each `exists`."""

    def rewrite(f: Term) -> Term:
        if f.op not in ("and", "or", "forall", "exists") or not f.quantified:
            return f
        if f.op == "exists" and (variable := next(_bare_integers(f), None)) and (found := values(f, variable)):
            rest = t.exists((v for v in f.bound if v != variable), f.args[0])
            return t.or_(*(t.substitute(rest, {variable.name: x}) for x in found))
        return t.rebuild(f, tuple(map(rewrite, f.args)))

    if not _has_bare_integer(formula):
        return formula
    apart = t.renumber_bound_variables(negation_normal_form(formula), "u")  # so no variable of a value is captured
    return formula if (found := rewrite(apart)) is apart else found


@lru_cache(maxsize=4096)
def _has_bare_integer(formula: Term) -> bool:
    return formula.quantified and any(any(_bare_integers(x)) for x in t.subterms(formula) if x.bound)


def _bare_integers(claim: Term) -> Iterator[Term]:
    if claim.args[0].quantified and (integers := [v for v in claim.bound if v.sort == t.INT]):
        applied = {name for x in t.subterms(claim) if x.op == "app" for name in x.free}
        yield from (v for v in integers if v.name not in applied)


def _range_ends(claim: Term, variable: Term) -> Iterator[Term]:
    for x in t.conjuncts(claim.args[0]):
        if x.op == "le" and variable in x.args:
            yield from (end for end in x.args if end.free <= claim.free and end.op != "int")


def _free_variables(claim: Term) -> tuple[Term, ...]:
    return tuple(x for x in t.subterms(claim) if x.op == "var" and x.name in claim.free)


def _is_parameter(x: Term) -> bool:
    return isinstance(x.name, Uninterpreted) and isinstance(x.name.owner, Parameter) and not x.args
