"""Temporal formulas in conjunctive normal form. Each clause is then a property that a spec can state, or is refused."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from enum import Enum

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadModule, Unsupported
from quorate.tla.resolve.closures import Closure, known
from quorate.tla.resolve.expressions import Expr, Level, Op
from quorate.tla.translate import logic
from quorate.tla.translate.formulas import Formulas
from quorate.tla.translate.terms import FALSE, Form, Local, Term, same
from quorate.tla.translate.types import BOOL

_MOST_CLAUSES = 200


class Mode(Enum):
    """When a formula is true. Each value is the words for it in a liveness property."""

    NOW = "initially"
    ALWAYS = "always"
    EVENTUALLY = "eventually"
    RECURRING = "always eventually"
    STABLE = "eventually always"
    LEADS_TO = "leads to"


@frozen
class Literal:
    """A formula without temporal operators in a mode. One about steps is true of stuttering steps, or `needs_step`."""

    mode: Mode
    formula: Term
    premise: Term | None = None
    needs_step: bool | None = None


@frozen
class Clause:
    """For all values of the bound names, one of the literals is true. One that `is_fairness` is a `WF` or an `SF`."""

    bounds: tuple[tuple[Local, Term], ...]
    literals: tuple[Literal, ...]
    span: Span | None
    is_fairness: bool = False

    def having(self, *modes: Mode) -> list[Literal]:
        return [each for each in self.literals if each.mode in modes]


class Unlisted(Unsupported):
    """The set of a temporal quantifier has no known value."""


class NormalForm:
    """With `expands`, `\\A` becomes a conjunction for the values in the instance, as `\\E` always does."""

    def __init__(self, formulas: Formulas, *, expands: bool) -> None:
        self._formulas, self._expands = formulas, expands

    def of(self, formula: Closure, positive: bool = True) -> list[Clause]:
        parts, op, span = formula.parts, formula.op, formula.expr.span
        if formula.level < Level.TEMPORAL:
            return self._without_time(formula, positive)
        if (following := formula.behind()) is not None:
            self._formulas.spend(span)
            return self.of(following, positive)
        args = formula.expr.args
        match op:
            case Op.NOT:
                return self.of(parts[0], not positive)
            case Op.AND | Op.OR:
                return _combined([self.of(each, positive) for each in parts], (op is Op.AND) == positive, span)
            case Op.IMPLIES:
                return _combined([self.of(parts[0], not positive), self.of(parts[1], positive)], not positive, span)
            case Op.IF | Op.IFF:
                other = args[2] if op is Op.IF else formula.expr.derived(Op.NOT, args[1])
                branches = ((False, args[1]), (True, other))
                sides = [
                    [self.of(parts[0], sign), self.of(Closure(each, formula.env), positive)] for sign, each in branches
                ]
                return [clause for each in sides for clause in _combined(each, False, span)]
            case Op.FORALL | Op.EXISTS:
                return self._quantified(formula, positive)
            case Op.ALWAYS | Op.EVENTUALLY if (op is Op.ALWAYS) == positive:
                return [_always(each, span) for each in self.of(parts[0], positive)]
            case Op.ALWAYS | Op.EVENTUALLY:
                return _eventually(self.of(parts[0], positive), span)
            case Op.LEADS_TO:
                follows = formula.expr.derived(Op.IMPLIES, args[0], formula.expr.derived(Op.EVENTUALLY, args[1]))
                return self.of(formula.derived(Op.ALWAYS, follows), positive)
            case Op.WEAK_FAIRNESS | Op.STRONG_FAIRNESS:
                made, modes = formula.expr.derived, [Op.ALWAYS, Op.EVENTUALLY]
                outer, inner = modes if op is Op.STRONG_FAIRNESS else modes[::-1]
                enabled = made(outer, made(inner, Expr(Op.ENABLED, args, span, formula.expr.data)))
                whole = formula.derived(Op.IMPLIES, enabled, made(Op.ALWAYS, made(Op.EVENTUALLY, *args)))
                return [replace(each, is_fairness=positive) for each in self.of(whole, positive)]
        raise _nested(span)

    def _without_time(self, formula: Closure, positive: bool) -> list[Clause]:
        needs_step, span = None, formula.expr.span
        term = self._formulas.formula(formula)
        if term.next or (formula.level is Level.ACTION and formula.unfolded().op in (Op.BOX, Op.ANGLE)):
            whole, sign = formula.unfolded(), positive
            while whole.op is Op.NOT:
                whole, sign = whole.parts[0].unfolded(), not sign
            if whole.op not in (Op.BOX, Op.ANGLE):
                raise _action_alone(span)
            needs_step = (whole.op is Op.ANGLE) == sign
        return [Clause((), (Literal(Mode.NOW, term if positive else logic.negation(term), None, needs_step),), span)]

    def _quantified(self, formula: Closure, positive: bool) -> list[Clause]:
        is_universal, among = (formula.op is Op.FORALL) == positive, formula.parts[0]
        if among.level is not Level.CONSTANT:
            raise Unsupported("this set depends on the state", among.expr.span, "quantify over a constant set")
        if is_universal and not self._expands:
            [bound], body = self._formulas.bounds(formula)
            clauses = self.of(body, positive) if bound[0].type else []
            return [replace(each, bounds=(bound, *each.bounds)) for each in clauses]
        if not isinstance(values := self._formulas.parameters.evaluated(among), frozenset):
            raise Unlisted("this set cannot be listed in advance", among.expr.span, "quantify over a small set")
        bodies = (formula.inside(known(each)) for each in self._formulas.ty.order.sorted(values))
        return _combined([self.of(each, positive) for each in bodies], is_universal, formula.expr.span)


def _combined(parts: Sequence[list[Clause]], is_conjunction: bool, span: Span | None) -> list[Clause]:
    if is_conjunction:
        return [clause for part in parts for clause in part]
    choices = [*itertools.islice(itertools.product(*parts), _MOST_CLAUSES + 1)]
    if len(choices) > _MOST_CLAUSES:
        raise Unsupported(f"this formula has more than {_MOST_CLAUSES} cases", span, "check its parts separately")
    return [
        Clause(sum((each.bounds for each in choice), ()), _merged(sum((each.literals for each in choice), ())), span)
        for choice in choices
    ]


def _merged(literals: Iterable[Literal]) -> tuple[Literal, ...]:
    """A disjunction with as few literals as possible."""
    kept: dict[object, Literal] = {}
    for literal in literals:
        distributes = literal.mode in (Mode.NOW, Mode.EVENTUALLY, Mode.RECURRING)
        key = (literal.mode, literal.needs_step) if distributes else object()
        both = logic.disjunction([kept[key].formula, literal.formula]) if key in kept else literal.formula
        kept[key] = replace(literal, formula=both)
    return tuple(kept.values())


def _always(clause: Clause, span: Span | None) -> Clause:
    lasting = clause.having(Mode.RECURRING, Mode.STABLE)
    others = sorted(
        (each for each in clause.literals if each not in lasting), key=lambda each: each.mode is not Mode.NOW
    )
    match [(each.mode, each.needs_step) for each in others]:
        case [] | [(Mode.ALWAYS | Mode.LEADS_TO, _)]:
            pass
        case [(Mode.NOW, None | False)]:
            others = [replace(others[0], mode=Mode.ALWAYS)]
        case [(Mode.EVENTUALLY, _)]:
            others = [replace(others[0], mode=Mode.RECURRING)]
        case [(Mode.NOW, False), (Mode.EVENTUALLY, None)]:  # `leads to` starts after a step, and `<>` before it
            goal = logic.disjunction([others[1].formula, Term(Form.PRIMED, BOOL, (others[1].formula,))])
            others = [Literal(Mode.LEADS_TO, goal, logic.negation(others[0].formula))]
        case [(Mode.NOW, None | False), (Mode.EVENTUALLY, _)]:
            others = [Literal(Mode.LEADS_TO, others[1].formula, logic.negation(others[0].formula))]
        case [(Mode.NOW, None), (Mode.ALWAYS, None)] if same(logic.negation(others[0].formula), others[1].formula):
            stays = Term(Form.PRIMED, BOOL, (others[1].formula,))
            others = [Literal(Mode.ALWAYS, logic.implication(others[1].formula, stays), needs_step=False)]
        case [(Mode.NOW, True)]:
            raise _action_alone(span)
        case _:
            raise _nested(span)
    return replace(clause, literals=(*others, *lasting), span=clause.span if clause.having(Mode.ALWAYS) else span)


def _eventually(clauses: list[Clause], span: Span | None) -> list[Clause]:
    lasting = (Mode.ALWAYS, Mode.RECURRING, Mode.STABLE)
    if (len(clauses) > 1 or any(each.bounds for each in clauses)) and not all(
        len(each.having(*lasting)) == len(each.literals) for each in clauses
    ):
        raise _nested(span)
    return [replace(each, literals=_merged(_later(each.literals, span)), span=span) for each in clauses]


def _later(literals: Iterable[Literal], span: Span | None) -> Iterator[Literal]:
    """A disjunction that is true if the given one is true at some time."""
    for each in literals:
        if each.premise is not None:
            if each.premise.next or each.formula.next:
                raise _nested(span)
            yield from (Literal(Mode.STABLE, logic.negation(each.premise)), Literal(Mode.RECURRING, each.formula))
        elif each.mode is Mode.NOW and each.needs_step is False:
            raise _action_alone(span)
        else:
            yield replace(each, mode={Mode.NOW: Mode.EVENTUALLY, Mode.ALWAYS: Mode.STABLE}.get(each.mode, each.mode))


def negated(literal: Literal) -> Literal:
    """The negation of a literal that is RECURRING or STABLE."""
    mode = Mode.STABLE if literal.mode is Mode.RECURRING else Mode.RECURRING
    return Literal(mode, logic.negation(literal.formula))


def as_goal(literal: Literal) -> Literal:
    """A literal for which only fair runs count."""
    if literal.mode is Mode.ALWAYS:
        return Literal(Mode.LEADS_TO, FALSE, logic.negation(literal.formula))
    return literal


def _nested(span: Span | None) -> Unsupported:
    return Unsupported("temporal operators are nested in an unsupported way", span, "use `~>`, `[]<>` or `<>[]`")


def _action_alone(span: Span | None) -> BadModule:
    return BadModule("an action needs a subscript here", span, "write `[][A]_vars` or `<><<A>>_vars`")
