"""An equivalent goal in which a changed entry is a case of its own, and positions in sequences have no offset.

A solver finds instances by matching. It matches neither the branches of an `ite`, nor `item(i + 1)` with `item(j)`.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from quorate.prove.logic import terms as t
from quorate.prove.logic.terms import Term

_MAX_SPLITS = 200  # each one doubles a part of the goal


def split_goal_by_cases(goal: Term) -> Term:
    return _Splitter().split(t.renumber_bound_variables(goal, "u"))


class _Splitter:
    def __init__(self) -> None:
        self._splits_left = _MAX_SPLITS

    def split(self, formula: Term) -> Term:
        if formula.op in ("forall", "exists"):
            is_universal = formula.op == "forall"
            found = self._split_exists(
                formula.bound, t.not_(formula.args[0]) if is_universal else formula.args[0], t.TRUE
            )
            return t.not_(found) if is_universal else found
        if formula.op in ("not", "and", "or", "iff") and formula.quantified:
            return t.rebuild(formula, tuple(map(self.split, formula.args)))
        return formula

    def _split_exists(self, variables: Sequence[Term], body: Term, others: Term) -> Term:
        """That some values satisfy both formulas. The second has the equations that are already split off."""
        if self._splits_left > 0 and (found := next(_ground_equations(variables, body), None)):
            self._splits_left -= 1
            equation, variable, value = found
            equal = (t.substitute(each, {variable.name: value}) for each in (body, others))
            same = self._split_exists([each for each in variables if each != variable], *equal)
            different = _replace_subterms(body, {equation: t.FALSE}), t.and_(others, t.not_(equation))
            return t.or_(same, self._split_exists(variables, *different))
        if self._splits_left > 0 and (test := next(_closed_tests(body), None)):
            self._splits_left -= 1
            cases = ((test, t.TRUE), (t.not_(test), t.FALSE))
            return t.or_(
                *(
                    t.and_(x, self._split_exists(variables, _replace_subterms(body, {test: y}), others))
                    for x, y in cases
                )
            )
        whole = t.and_(others, self.split(body))
        for variable in variables:
            whole = _remove_offset(variable, whole)
        return t.exists(variables, whole)


def _ground_equations(variables: Sequence[Term], body: Term) -> Iterator[tuple[Term, Term, Term]]:
    """Those between a variable and a term that has no variable at all."""
    for equation in (each for each in t.subterms(body) if each.op == "eq"):
        for variable, value in (equation.args, equation.args[::-1]):
            if variable in variables and not value.free:
                yield equation, variable, value


def _closed_tests(body: Term) -> Iterator[Term]:
    """The equations without variables that choose between terms with some."""
    tests = (each.args[0] for each in t.subterms(body) if each.op == "ite" and each.free)
    return (each for each in tests if each.op == "eq" and not each.free)


def _remove_offset(variable: Term, body: Term) -> Term:
    """If functions get the variable only as `x + k`, the formula in which the variable stands for that sum."""
    arguments = {x for each in t.subterms(body) if each.op == "app" for x in each.args if variable.name in x.free}
    if len(arguments) != 1 or (total := arguments.pop()).op != "add" or total.args[0] != variable or total.args[1].free:
        return body
    return _replace_subterms(body, {total: variable, variable: t.arithmetic("sub", variable, total.args[1])})


def _replace_subterms(whole: Term, parts: Mapping[Term, Term]) -> Term:
    @cache
    def rebuilt(part: Term) -> Term:
        return parts[part] if part in parts else t.rebuild(part, tuple(map(rebuilt, part.args)))

    return rebuilt(whole)
