"""One witness for all mentions of a `max` or `min`, in all formulas of a query.

A solver would take a new constant for each `the`, and would have to prove that they are equal. Here, definitions that
differ only in their terms share a *choice*: a function of these terms, and a predicate that says that its value
satisfies the definition. This assumes nothing: the function can be one that picks a solution wherever there is one.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn, Choice, Element, LogicVariable
from quorate.prove.logic.terms import Name, Term
from quorate.support.frozen import frozen


@frozen
class Chosen:
    """For all values of the `variables` with which `exists` is true, the `values` satisfy the `definition`."""

    variables: tuple[Term, ...]
    exists: Term
    values: tuple[Term, ...]
    definition: Term


def with_choices(formula: Term, identify: Callable[[Term], str]) -> tuple[Term, tuple[Chosen, ...]]:
    """An assumed formula with choices in place of `the`, and their meanings. `identify` names a closed formula."""
    sharing = _Sharing(identify)
    return sharing.assumed(formula), tuple(sharing.chosen.values())


@dataclass
class _Sharing:
    identify: Callable[[Term], str]
    chosen: dict[Term, Chosen] = field(default_factory=dict)
    known: dict[tuple[Term, bool], Term] = field(default_factory=dict)

    def assumed(self, f: Term, positive: bool = True) -> Term:
        """The formula with choices. `positive`: it stands below an even number of negations."""
        if not f.quantified or not any(x.op == "the" for x in t.subterms(f)):
            return f
        if (f, positive) not in self.known:
            self.known[f, positive] = self._replaced(f, positive)
        return self.known[f, positive]

    def _replaced(self, f: Term, positive: bool) -> Term:
        match f.op:
            case "not":
                return t.not_(self.assumed(f.args[0], not positive))
            case "and" | "or" | "forall" | "exists":
                return t.rebuild(f, tuple(self.assumed(a, positive) for a in f.args))
            case "iff":
                a, b = f.args
                if positive:
                    return self.assumed(t.and_(t.implies(a, b), t.implies(b, a)))
                return self.assumed(t.or_(t.and_(a, b), t.and_(t.not_(a), t.not_(b))), positive)
            case "the":
                return self._the(f, positive)
            case _:
                return f

    def _the(self, f: Term, positive: bool) -> Term:
        """A definition may have alternatives without its variables, for the cases in which no witness is needed."""
        names = [v.name for v in f.bound]
        cases = f.args[0].args if f.args[0].op == "or" else f.args[:1]
        needless = t.or_(*(case for case in cases if case.free.isdisjoint(names)))
        exists, values = self._choice(f.bound, t.or_(*(case for case in cases if not case.free.isdisjoint(names))))
        given = t.or_(self.assumed(needless), exists)
        body = self.assumed(t.substitute(f.args[1], dict(zip(names, values, strict=True))), positive)
        return t.and_(given, body) if positive else t.implies(given, body)

    def _choice(self, bound: tuple[Term, ...], definition: Term) -> tuple[Term, tuple[Term, ...]]:
        """The predicate and the functions of a definition, applied to its terms. Records what they mean."""
        parameters: dict[Term, Term] = {}
        form = _form(definition, frozenset(v.name for v in bound), parameters)
        terms, variables = tuple(parameters), tuple(parameters.values())
        identity = self.identify(t.renamed(t.forall(variables, t.exists(bound, form))))

        def applied(arguments: tuple[Term, ...]) -> tuple[Term, tuple[Term, ...]]:
            values = (t.app(Choice(identity, len(bound), i), arguments, v.sort) for i, v in enumerate(bound))
            return t.app(Choice(identity, len(bound), None), arguments, t.BOOL), tuple(values)

        # A closed definition needs no quantifier, which could lead the query out of a decidable fragment.
        is_closed = not any(x.free for x in terms)
        exists, values = applied(terms if is_closed else variables)
        if exists not in self.chosen:
            filled = t.substitute(
                definition if is_closed else form, {v.name: x for v, x in zip(bound, values, strict=True)}
            )
            self.chosen[exists] = Chosen(() if is_closed else variables, exists, values, self.assumed(filled))
        return applied(terms)


def _form(x: Term, inner: frozenset[Name], parameters: dict[Term, Term]) -> Term:
    """The term with a parameter for each greatest part that is a value and has none of the `inner` variables."""
    is_literal = x.op == "int" or (isinstance(x.name, BuiltIn | Element) and not x.args)
    if x.free.isdisjoint(inner) and (x.op == "var" or x.sort != t.BOOL) and not is_literal:
        return parameters.setdefault(x, t.var(LogicVariable("p", len(parameters)), x.sort))
    inner |= {v.name for v in x.bound}
    return t.rebuild(x, tuple(_form(a, inner, parameters) for a in x.args))
