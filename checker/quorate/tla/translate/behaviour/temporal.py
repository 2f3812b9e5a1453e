"""Temporal formulas in conjunctive normal form. Each clause is then a property that a spec can state, or is refused."""

import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from enum import Enum

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadModule, Unsupported
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.expressions import Expr, Level, Op
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, Form, Local, Term, is_same_term
from quorate.tla.translate.typed.types import BOOL

_MAX_CLAUSES = 200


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
    """For all values of the bound names, one of the literals is true."""

    bounds: tuple[tuple[Local, Term], ...]
    literals: tuple[Literal, ...]
    span: Span | None

    def literals_in(self, *modes: Mode) -> list[Literal]:
        return [literal for literal in self.literals if literal.mode in modes]


class UnknownQuantifierSet(Unsupported):
    """The set of a temporal quantifier has no known value."""


class NormalForm:
    """Converts temporal formulas to clauses.

    With `expands`, `\\A` becomes a conjunction for the values in the instance, as `\\E` always does.
    """

    def __init__(self, formulas: Formulas, *, expands: bool) -> None:
        self._formulas, self._expands = formulas, expands

    def clauses(self, formula: Closure, positive: bool = True) -> list[Clause]:
        """Return the clauses of a formula, or of its negation unless it is `positive`. Raises a Refusal."""
        parts = formula.parts
        op = formula.op
        span = formula.expr.span
        if formula.level < Level.TEMPORAL:
            return self._non_temporal_clauses(formula, positive)
        if op is Op.CALL and formula.operator()[0].is_recursive:
            raise Unsupported("a recursive temporal formula is not supported", span, "write it with `\\A` or `\\E`")
        if (following := formula.unfold_once()) is not None:
            self._formulas.count_work(span)
            return self.clauses(following, positive)
        args = formula.expr.args
        match op:
            case Op.NOT:
                return self.clauses(parts[0], not positive)
            case Op.AND | Op.OR:
                return _combine([self.clauses(part, positive) for part in parts], (op is Op.AND) == positive, span)
            case Op.IMPLIES:
                return _combine(
                    [self.clauses(parts[0], not positive), self.clauses(parts[1], positive)], not positive, span
                )
            case Op.IF | Op.IFF:
                other = args[2] if op is Op.IF else formula.expr.derive(Op.NOT, args[1])
                branches = ((False, args[1]), (True, other))
                sides = [
                    [self.clauses(parts[0], sign), self.clauses(Closure(branch, formula.env), positive)]
                    for sign, branch in branches
                ]
                return [clause for side in sides for clause in _combine(side, False, span)]
            case Op.FORALL | Op.EXISTS:
                return self._quantifier_clauses(formula, positive)
            case Op.ALWAYS | Op.EVENTUALLY if (op is Op.ALWAYS) == positive:
                return [_apply_always(clause, span) for clause in self.clauses(parts[0], positive)]
            case Op.ALWAYS | Op.EVENTUALLY:
                return _apply_eventually(self.clauses(parts[0], positive), span)
            case Op.LEADS_TO:
                follows = formula.expr.derive(Op.IMPLIES, args[0], formula.expr.derive(Op.EVENTUALLY, args[1]))
                return self.clauses(formula.derive(Op.ALWAYS, follows), positive)
            case Op.WEAK_FAIRNESS | Op.STRONG_FAIRNESS:
                derive = formula.expr.derive
                modes = [Op.ALWAYS, Op.EVENTUALLY]
                outer, inner = modes if op is Op.STRONG_FAIRNESS else modes[::-1]
                enabled = derive(outer, derive(inner, Expr(Op.ENABLED, args, span, formula.expr.data)))
                whole = formula.derive(Op.IMPLIES, enabled, derive(Op.ALWAYS, derive(Op.EVENTUALLY, *args)))
                return self.clauses(whole, positive)
        raise _nesting_error(span)

    def _non_temporal_clauses(self, formula: Closure, positive: bool) -> list[Clause]:
        needs_step, span = None, formula.expr.span
        term = self._formulas.formula(formula)
        if term.next or (formula.level is Level.ACTION and formula.unfold().op in (Op.BOX, Op.ANGLE)):
            whole, sign = formula.unfold(), positive
            while whole.op is Op.NOT:
                whole, sign = whole.parts[0].unfold(), not sign
            if whole.op not in (Op.BOX, Op.ANGLE):
                raise _missing_subscript_error(span)
            needs_step = (whole.op is Op.ANGLE) == sign
        return [Clause((), (Literal(Mode.NOW, term if positive else logic.negation(term), None, needs_step),), span)]

    def _quantifier_clauses(self, formula: Closure, positive: bool) -> list[Clause]:
        is_universal = (formula.op is Op.FORALL) == positive
        among = formula.parts[0]
        if among.level is not Level.CONSTANT:
            raise Unsupported("this set depends on the state", among.expr.span, "quantify over a constant set")
        if is_universal and not self._expands:
            [bound], body = self._formulas.bind_names(formula)
            clauses = self.clauses(body, positive) if bound[0].type else []
            return [replace(clause, bounds=(bound, *clause.bounds)) for clause in clauses]
        if not isinstance(values := self._formulas.parameters.evaluate_and_fix(among), frozenset):
            raise UnknownQuantifierSet(
                "this set cannot be listed in advance", among.expr.span, "quantify over a small set"
            )
        bodies = (formula.bind(closure_of_value(value)) for value in self._formulas.ty.order.sorted(values))
        return _combine([self.clauses(instance, positive) for instance in bodies], is_universal, formula.expr.span)


def _combine(parts: Sequence[list[Clause]], is_conjunction: bool, span: Span | None) -> list[Clause]:
    """Return the clauses of the conjunction or the disjunction of several lists of clauses."""
    if is_conjunction:
        return [clause for part in parts for clause in part]
    choices = [*itertools.islice(itertools.product(*parts), _MAX_CLAUSES + 1)]
    if len(choices) > _MAX_CLAUSES:
        raise Unsupported(f"this formula has more than {_MAX_CLAUSES} cases", span, "check its parts separately")
    return [
        Clause(
            sum((clause.bounds for clause in choice), ()),
            _merge_literals(sum((clause.literals for clause in choice), ())),
            span,
        )
        for choice in choices
    ]


def _merge_literals(literals: Iterable[Literal]) -> tuple[Literal, ...]:
    """Return the same disjunction with as few literals as possible."""
    by_mode: dict[object, Literal] = {}
    for literal in literals:
        distributes = literal.mode in (Mode.NOW, Mode.EVENTUALLY, Mode.RECURRING)
        key = (literal.mode, literal.needs_step) if distributes else object()
        both = logic.disjunction([by_mode[key].formula, literal.formula]) if key in by_mode else literal.formula
        by_mode[key] = replace(literal, formula=both)
    return tuple(by_mode.values())


def _apply_always(clause: Clause, span: Span | None) -> Clause:
    """Return the clause for `[]` of a clause. Raises a Refusal if a spec cannot state it."""
    lasting = clause.literals_in(Mode.RECURRING, Mode.STABLE)
    others = sorted(
        (literal for literal in clause.literals if literal not in lasting),
        key=lambda literal: literal.mode is not Mode.NOW,
    )
    match [(literal.mode, literal.needs_step) for literal in others]:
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
        case [(Mode.NOW, None), (Mode.ALWAYS, None)] if is_same_term(
            logic.negation(others[0].formula), others[1].formula
        ):
            stays = Term(Form.PRIMED, BOOL, (others[1].formula,))
            others = [Literal(Mode.ALWAYS, logic.implication(others[1].formula, stays), needs_step=False)]
        case [(Mode.NOW, True)]:
            raise _missing_subscript_error(span)
        case _:
            raise _nesting_error(span)
    return replace(clause, literals=(*others, *lasting), span=clause.span if clause.literals_in(Mode.ALWAYS) else span)


def _apply_eventually(clauses: list[Clause], span: Span | None) -> list[Clause]:
    """Return the clauses for `<>` of a conjunction of clauses. Raises a Refusal if a spec cannot state them."""
    lasting = (Mode.ALWAYS, Mode.RECURRING, Mode.STABLE)
    if (len(clauses) > 1 or any(clause.bounds for clause in clauses)) and not all(
        len(clause.literals_in(*lasting)) == len(clause.literals) for clause in clauses
    ):
        raise _nesting_error(span)
    return [
        replace(clause, literals=_merge_literals(_eventually_literals(clause.literals, span)), span=span)
        for clause in clauses
    ]


def _eventually_literals(literals: Iterable[Literal], span: Span | None) -> Iterator[Literal]:
    """Yield a disjunction that is true if the given one is true at some time."""
    for literal in literals:
        if literal.premise is not None:
            if literal.premise.next or literal.formula.next:
                raise _nesting_error(span)
            yield from (Literal(Mode.STABLE, logic.negation(literal.premise)), Literal(Mode.RECURRING, literal.formula))
        elif literal.mode is Mode.NOW and literal.needs_step is False:
            raise _missing_subscript_error(span)
        else:
            yield replace(
                literal, mode={Mode.NOW: Mode.EVENTUALLY, Mode.ALWAYS: Mode.STABLE}.get(literal.mode, literal.mode)
            )


def negate_literal(literal: Literal) -> Literal:
    """Return the negation of a literal that is RECURRING or STABLE."""
    mode = Mode.STABLE if literal.mode is Mode.RECURRING else Mode.RECURRING
    return Literal(mode, logic.negation(literal.formula))


def as_goal(literal: Literal) -> Literal:
    """Return the literal in a form for which only fair runs count."""
    if literal.mode is Mode.ALWAYS:
        return Literal(Mode.LEADS_TO, FALSE, logic.negation(literal.formula))
    return literal


def _nesting_error(span: Span | None) -> Unsupported:
    return Unsupported("temporal operators are nested in an unsupported way", span, "use `~>`, `[]<>` or `<>[]`")


def _missing_subscript_error(span: Span | None) -> BadModule:
    return BadModule("an action needs a subscript here", span, "write `[][A]_vars` or `<><<A>>_vars`")
