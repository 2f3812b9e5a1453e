"""Fairness conditions, as choices among the actions of the spec.

`WF_v(A)` becomes the fairness of the steps that satisfy both A and the next-state action. That is exact if A implies
the latter. Otherwise the spec has more fair runs than the module, so that a property that holds still does.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Level, Op
from quorate.tla.resolve.left_out import name_of
from quorate.tla.translate.behaviour.cases import Case, split_cases
from quorate.tla.translate.expressions.formulas import Formulas, enabled_variables
from quorate.tla.translate.operations import sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, Form, Local, Term, is_same_term
from quorate.tla.values.forms import is_same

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
    """A temporal conjunct of the specification within quantifiers.

    The user can leave it out by any of its `names`.
    """

    formula: Closure
    bounds: Bounds = ()
    names: tuple[str, ...] = ()

    def split(self, formulas: Formulas) -> Iterator[Conjunct]:
        """Yield its conjuncts, with quantifiers only around fairness conditions."""
        formula = self.formula
        names = (*self.names, name) if (name := name_of(formula)) else self.names
        if (following := formulas.parameters.unfold_once(formula)) is not None:
            formulas.count_work(formula.expr.span)
            yield from Conjunct(following, self.bounds, names).split(formulas)
        elif formula.op is Op.AND:
            for part in formula.parts:
                yield from replace(self, formula=part).split(formulas)
        elif formula.op is Op.FORALL and formula.parts[0].level is Level.CONSTANT:
            [bound], body = formulas.bind_names(_with_premise_in_set(formula))
            inner = [*Conjunct(body, (*self.bounds, bound), self.names).split(formulas)] if bound[0].type else []
            yield from inner if all(conjunct.is_fairness for conjunct in inner) else [self]
        else:
            yield replace(self, names=names)

    @property
    def is_fairness(self) -> bool:
        return self.formula.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS)


def _with_premise_in_set(forall: Closure) -> Closure:
    """Rewrite `\\A x \\in S : P => F` as `\\A x \\in {x \\in S : P} : F`, if P is constant."""
    among, body = forall.expr.args
    if body.op is not Op.IMPLIES or Closure(body.args[0], forall.env).level > Level.CONSTANT:
        return forall
    chosen = Expr(Op.FILTER, (among, body.args[0]), among.span, binds=forall.expr.binds)
    return Closure(Expr(Op.FORALL, (chosen, body.args[1]), forall.expr.span, binds=forall.expr.binds), forall.env)


class FairnessMatcher:
    """Finds the steps of a fairness condition among the `actions`, the cases of the definition `next_name`."""

    def __init__(self, formulas: Formulas, actions: Sequence[Case], whole: str, variables: frozenset[str]) -> None:
        self._formulas, self._actions, self._next_name, self._variables = formulas, actions, whole, variables

    def match_actions(self, conjunct: Conjunct) -> Fairness | None:
        """Return a condition as fairness of the existing actions, or None if it needs an action of its own."""
        patterns = self._find_patterns(conjunct)
        if patterns is None or len({pattern.action for pattern in patterns}) < len(patterns):
            return None
        return self._make_fairness(conjunct, patterns, is_within=True)

    def _find_patterns(self, conjunct: Conjunct) -> list[Pattern] | None:
        """Return the patterns for the steps of a condition, if all are known to be steps of the actions."""
        action, changes = self._action_and_change(conjunct)
        patterns: list[Pattern] = []
        for case in split_cases(self._formulas, action, self._next_name):
            candidates = (
                self._match_case(number, case, changes, conjunct.bounds) for number in range(len(self._actions))
            )
            if (
                pattern := min(filter(None, candidates), key=lambda candidate: candidate.condition.size, default=None)
            ) is None:
                return None
            patterns.append(pattern)
        return patterns

    def make_extra_action(self, conjunct: Conjunct, next_: Closure, number: int) -> tuple[Case, Fairness]:
        """Return one more action with this number, and its fairness, for an unmatched condition. It adds no step."""
        action, changes = self._action_and_change(conjunct)
        word = conjunct.names[-1] if action.op is Op.CALL else self._next_name
        case = Case(word, action.expr.span, conjunct.bounds, (action, next_, *changes))
        pattern = Pattern(number, tuple(name for name, _ in conjunct.bounds), TRUE)
        return case, self._make_fairness(conjunct, [pattern], is_within=self._find_patterns(conjunct) is not None)

    def _make_fairness(self, conjunct: Conjunct, patterns: Sequence[Pattern], *, is_within: bool) -> Fairness:
        """Return the fairness for these patterns.

        That of an instance is exact only if its variables stand for different variables.
        """
        formula = conjunct.formula
        span = conjunct.formula.expr.span
        names = [
            Closure(Expr(Op.CALL, (), span, variable), formula.env).variable_name()
            for variable in enabled_variables(formula)
        ]
        is_exact = is_within and len({*names} - {None}) == len(names)
        return Fairness(formula.op is Op.STRONG_FAIRNESS, conjunct.bounds, tuple(patterns), span, is_exact)

    def _action_and_change(self, conjunct: Conjunct) -> tuple[Closure, list[Closure]]:
        """Return the action of a condition, and the formula that its subscript changes.

        The formula is left out if the subscript has all variables: only steps that change the state count anyway.
        """
        action, unchanged = conjunct.formula.parts[0].parts
        is_all = {item.variable_name() for item in unchanged.parts[0].tuple_items()} >= self._variables
        return action, [] if is_all else [unchanged.derive(Op.NOT, unchanged.expr)]

    def _match_case(self, number: int, case: Case, changes: list[Closure], bounds: Bounds) -> Pattern | None:
        """Return the steps of an action that are those of a case, if the action is known to have all of these."""
        formulas, action = self._formulas, self._actions[number]
        if (unified := self._unify_conjuncts(action, case)) is None:
            return None
        given, others = unified
        outer, inner, choices = dict(bounds), dict(case.parameters), dict((*bounds, *case.parameters))
        arguments = dict[Local, Local]()
        renamed = dict[Local, Term]()
        conditions = list[Term]()
        for name, among in action.parameters:
            declared = Substitution({key: argument.term for key, argument in arguments.items()})(among)
            alike = [bound for bound in choices if is_same_term(declared, Substitution(renamed)(choices[bound]))]
            if (value := given[name] or next((bound.term for bound in alike if bound in inner), None)) is None:
                return None
            local: Any = value.data if value.form is Form.LOCAL and value.type == name.type else None
            if local not in alike and not sets.surely_contains(formulas.ty, declared, value):
                return None
            arguments[name] = local if local in outer and local not in arguments.values() else name
            if local in inner:
                renamed[local] = name.term
                conditions += [] if local in alike else [sets.contains(formulas.ty, inner[local], name.term)]
                del inner[local]
            elif arguments[name] is name:
                conditions.append(logic.equality(formulas.ty, name.term, value))
        if not set(outer) <= set(arguments.values()):
            return None
        condition = logic.conjunction([*map(formulas.formula, others), *conditions, *map(formulas.formula, changes)])
        for name, among in reversed(inner.items()):
            condition = logic.quantifier(Form.EXISTS, name, among, condition)
        return Pattern(number, tuple(arguments.values()), Substitution(renamed)(condition))

    def _unify_conjuncts(self, action: Case, case: Case) -> tuple[dict[Local, Term | None], list[Closure]] | None:
        """Return arguments with which the case has all conjuncts of the action, and its other conjuncts."""
        given: dict[Local, Term | None] = {name: None for name, _ in action.parameters}
        others = [*_flatten_conjuncts(case.conjuncts)]
        for conjunct in _flatten_conjuncts(action.conjuncts):
            for other in others:
                if self._unify(conjunct, other, tried := dict(given)):
                    others = [unmatched for unmatched in others if unmatched is not other]
                    given = tried
                    break
            else:
                return None
        return given, others

    def _unify(self, first: Closure | Term, second: Closure | Term, given: dict[Local, Term | None]) -> bool:
        """Whether two formulas are the same for some values of the parameters in the first. Records these."""
        first, second = _resolve_name(first), _resolve_name(second)
        if isinstance(first, Term):
            if isinstance(second, Closure) and (second.level > Level.CONSTANT or second.op is Op.LAMBDA):
                return False  # an argument is passed by name, so the action could prime it
            value = second if isinstance(second, Term) else self._formulas.term(second)
            if first.form is Form.LOCAL and first.data in given:
                given[first.data] = recorded = given[first.data] or value
                return is_same_term(recorded, value)
            return is_same_term(first, value)
        if isinstance(second, Term):
            return False
        one, other = first.expr, second.expr
        if one is other:
            return all(self._unify(first.env[name], second.env[name], given) for name in one.facts.free)
        captures = isinstance(one.data, Binder) or (isinstance(one.data, Definition) and one.data.facts.free)
        if one.binds or captures or (one.op, len(one.args)) != (other.op, len(other.args)):
            return False
        if not is_same(one.data, other.data):
            return False
        return all(self._unify(mine, theirs, given) for mine, theirs in zip(first.parts, second.parts, strict=True))


def _resolve_name(meaning: Closure | Term) -> Closure | Term:
    return (
        _resolve_name(meaning.env[meaning.expr.data])
        if isinstance(meaning, Closure) and meaning.op is Op.BOUND
        else meaning
    )


def _flatten_conjuncts(conjuncts: Iterable[Closure]) -> Iterator[Closure]:
    for conjunct in conjuncts:
        is_action = (
            conjunct.op is Op.CALL and conjunct.level is Level.ACTION and not conjunct.operator()[0].is_recursive
        )
        if is_action and (body := conjunct.unfold_once()):
            yield from _flatten_conjuncts([body])
        else:
            yield from _flatten_conjuncts(conjunct.parts) if conjunct.op is Op.AND else [conjunct]
