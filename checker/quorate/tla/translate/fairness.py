"""Fairness conditions, as choices among the actions of the spec.

`WF_v(A)` becomes the fairness of the steps that satisfy both A and the next-state action. That is exact if A implies
the latter. Otherwise the spec has more fair runs than the module, so that a property that holds still does.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Level, Op
from quorate.tla.translate import logic, sets
from quorate.tla.translate.cases import Case, cases
from quorate.tla.translate.formulas import Formulas, enabling
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import TRUE, Form, Local, Term, same
from quorate.tla.values import is_same

Bounds = tuple[tuple[Local, Term], ...]


@frozen
class Pattern:
    """The steps of an action that satisfy a condition. Each argument is a bound name or the parameter itself."""

    action: int
    arguments: tuple[Local, ...]
    condition: Term


@frozen
class Fairness:
    """For all values of the bound names, the choice among some steps is fair.

    Unless it `is_exact`, the module's condition can be enabled in more states, and so exclude more runs.
    """

    is_strong: bool
    bounds: Bounds
    patterns: tuple[Pattern, ...]
    span: Span | None
    is_exact: bool


@frozen
class Conjunct:
    """A temporal conjunct of the specification within quantifiers. The user can leave it out by any of its `names`."""

    formula: Closure
    bounds: Bounds = ()
    names: tuple[str, ...] = ()

    def parts(self, formulas: Formulas) -> Iterator[Conjunct]:
        """Its conjuncts, with quantifiers only around fairness conditions."""
        formula = self.formula
        if (following := formulas.parameters.behind(formula)) is not None:
            formulas.spend(formula.expr.span)
            yield from Conjunct(following, self.bounds, (*self.names, formula.expr.data.name)).parts(formulas)
        elif formula.op is Op.AND:
            for part in formula.parts:
                yield from replace(self, formula=part).parts(formulas)
        elif formula.op is Op.FORALL and formula.parts[0].level is Level.CONSTANT:
            [bound], body = formulas.bounds(_with_premise_in_set(formula))
            inner = [*Conjunct(body, (*self.bounds, bound), self.names).parts(formulas)] if bound[0].type else []
            yield from inner if all(each.is_fairness for each in inner) else [self]
        elif self.is_fairness and isinstance(action := formula.expr.args[0].args[0].data, Definition):
            yield replace(self, names=(*self.names, action.name))
        else:
            yield self

    @property
    def is_fairness(self) -> bool:
        return self.formula.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS)


def _with_premise_in_set(forall: Closure) -> Closure:
    """`\\A x \\in S : P => F` as `\\A x \\in {x \\in S : P} : F`, if P is constant."""
    among, body = forall.expr.args
    if body.op is not Op.IMPLIES or Closure(body.args[0], forall.env).level > Level.CONSTANT:
        return forall
    chosen = Expr(Op.FILTER, (among, body.args[0]), among.span, binds=forall.expr.binds)
    return Closure(Expr(Op.FORALL, (chosen, body.args[1]), forall.expr.span, binds=forall.expr.binds), forall.env)


class Matcher:
    """Finds the steps of a fairness condition among the `actions`, which are the cases of the definition `whole`."""

    def __init__(self, formulas: Formulas, actions: Sequence[Case], whole: str, variables: frozenset[str]) -> None:
        self._formulas, self._actions, self._whole, self._variables = formulas, actions, whole, variables

    def matched(self, conjunct: Conjunct) -> Fairness | None:
        patterns = self._patterns(conjunct)
        if patterns is None or len({each.action for each in patterns}) < len(patterns):
            return None
        return self._fairness(conjunct, patterns, is_within=True)

    def _patterns(self, conjunct: Conjunct) -> list[Pattern] | None:
        """Its steps, if all are known to be steps of the actions."""
        action, changes = self._step(conjunct)
        patterns: list[Pattern] = []
        for case in cases(self._formulas, action, self._whole):
            found = (self._pattern(number, case, changes, conjunct.bounds) for number in range(len(self._actions)))
            if (pattern := min(filter(None, found), key=lambda each: each.condition.size, default=None)) is None:
                return None
            patterns.append(pattern)
        return patterns

    def added(self, conjunct: Conjunct, next_: Closure, number: int) -> tuple[Case, Fairness]:
        """One more action, with this number, for a condition that is not `matched`. It adds no step."""
        action, changes = self._step(conjunct)
        word = conjunct.names[-1] if action.op is Op.CALL else self._whole
        case = Case(word, action.expr.span, conjunct.bounds, (action, next_, *changes))
        pattern = Pattern(number, tuple(name for name, _ in conjunct.bounds), TRUE)
        return case, self._fairness(conjunct, [pattern], is_within=self._patterns(conjunct) is not None)

    def _fairness(self, conjunct: Conjunct, patterns: Sequence[Pattern], *, is_within: bool) -> Fairness:
        """That of an instance is exact only if its variables stand for different variables."""
        formula, span = conjunct.formula, conjunct.formula.expr.span
        names = [Closure(Expr(Op.CALL, (), span, each), formula.env).variable() for each in enabling(formula)]
        is_exact = is_within and len({*names} - {None}) == len(names)
        return Fairness(formula.op is Op.STRONG_FAIRNESS, conjunct.bounds, tuple(patterns), span, is_exact)

    def _step(self, conjunct: Conjunct) -> tuple[Closure, list[Closure]]:
        """The action, and the condition that its subscript changes. Only steps that change the state count anyway."""
        action, unchanged = conjunct.formula.parts[0].parts
        is_all = {each.variable() for each in unchanged.parts[0].items()} >= self._variables
        return action, [] if is_all else [unchanged.derived(Op.NOT, unchanged.expr)]

    def _pattern(self, number: int, case: Case, changes: list[Closure], bounds: Bounds) -> Pattern | None:
        """The steps of an action that are those of a case, if the action is known to have all steps of the case."""
        formulas, action = self._formulas, self._actions[number]
        if (found := self._instance(action, case)) is None:
            return None
        given, others = found
        outer, inner, choices = dict(bounds), dict(case.parameters), dict((*bounds, *case.parameters))
        arguments, renamed, conditions = dict[Local, Local](), dict[Local, Term](), list[Term]()
        for name, among in action.parameters:
            declared = Substitution({key: each.term for key, each in arguments.items()})(among)
            alike = [each for each in choices if same(declared, Substitution(renamed)(choices[each]))]
            if (value := given[name] or next((each.term for each in alike if each in inner), None)) is None:
                return None
            own: Any = value.data if value.form is Form.LOCAL and value.type == name.type else None
            if own not in alike and not sets.surely_contains(formulas.ty, declared, value):
                return None
            arguments[name] = own if own in outer and own not in arguments.values() else name
            if own in inner:
                renamed[own] = name.term
                conditions += [] if own in alike else [sets.contains(formulas.ty, inner[own], name.term)]
                del inner[own]
            elif arguments[name] is name:
                conditions.append(logic.equality(formulas.ty, name.term, value))
        if not set(outer) <= set(arguments.values()):
            return None
        condition = logic.conjunction([*map(formulas.formula, others), *conditions, *map(formulas.formula, changes)])
        for name, among in reversed(inner.items()):
            condition = logic.quantified(Form.EXISTS, name, among, condition)
        return Pattern(number, tuple(arguments.values()), Substitution(renamed)(condition))

    def _instance(self, action: Case, case: Case) -> tuple[dict[Local, Term | None], list[Closure]] | None:
        """Arguments with which the case has all conjuncts of the action, and its other conjuncts."""
        given: dict[Local, Term | None] = {name: None for name, _ in action.parameters}
        others = [*_flattened(case.conjuncts)]
        for conjunct in _flattened(action.conjuncts):
            for other in others:
                if self._unifies(conjunct, other, tried := dict(given)):
                    others, given = [each for each in others if each is not other], tried
                    break
            else:
                return None
        return given, others

    def _unifies(self, first: Closure | Term, second: Closure | Term, given: dict[Local, Term | None]) -> bool:
        """Whether two formulas are the same for some values of the parameters in the first. Records these."""
        first, second = _meaning(first), _meaning(second)
        if isinstance(first, Term):
            if isinstance(second, Closure) and (second.level > Level.CONSTANT or second.op is Op.LAMBDA):
                return False  # an argument is passed by name, so the action could prime it
            value = second if isinstance(second, Term) else self._formulas.term(second)
            if first.form is Form.LOCAL and first.data in given:
                given[first.data] = known = given[first.data] or value
                return same(known, value)
            return same(first, value)
        if isinstance(second, Term):
            return False
        one, other = first.expr, second.expr
        if one is other:
            return all(self._unifies(first.env[name], second.env[name], given) for name in one.facts.free)
        captures = isinstance(one.data, Binder) or (isinstance(one.data, Definition) and one.data.facts.free)
        if one.binds or captures or (one.op, len(one.args)) != (other.op, len(other.args)):
            return False
        if not is_same(one.data, other.data):
            return False
        return all(self._unifies(mine, theirs, given) for mine, theirs in zip(first.parts, second.parts, strict=True))


def _meaning(found: Closure | Term) -> Closure | Term:
    return _meaning(found.env[found.expr.data]) if isinstance(found, Closure) and found.op is Op.BOUND else found


def _flattened(conjuncts: Iterable[Closure]) -> Iterator[Closure]:
    for each in conjuncts:
        is_action = each.op is Op.CALL and each.level is Level.ACTION and not each.operator()[0].is_recursive
        if is_action and (body := each.behind()):
            yield from _flattened([body])
        else:
            yield from _flattened(each.parts) if each.op is Op.AND else [each]
