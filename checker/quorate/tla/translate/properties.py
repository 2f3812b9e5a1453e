"""The invariants and temporal properties of a configuration as properties of a spec."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import Enum

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Level, Op
from quorate.tla.translate import logic
from quorate.tla.translate.formulas import Formulas
from quorate.tla.translate.temporal import Clause, Literal, Mode, NormalForm, Unlisted, as_goal, negated
from quorate.tla.translate.terms import FALSE, TRUE, Form, Local, Term

_INITIAL = "_initially"


class Kind(Enum):
    """Each value is the keyword of its declaration."""

    INVARIANT = "invariant"
    LEMMA = "lemma"
    STEP = "step"
    LIVENESS = "liveness"


@frozen
class Goal:
    """A line of a property. It applies to the runs that start with `initially`."""

    literal: Literal
    span: Span | None
    bounds: tuple[tuple[Local, Term], ...] = ()
    initially: Term | None = None


@dataclass
class Property:
    """The part of the module's property `origin` that has one kind, and the same assumptions.

    One that `is_initial` is an invariant which is false only in initial states. A finite run violates one that
    `needs_behaviour` only if it can be continued to a behaviour of the specification. One that `is_fairness`
    assumes that an action stays enabled, which the module does not write as a premise.
    """

    kind: Kind
    word: str
    origin: str
    span: Span | None
    goals: list[Goal] = field(default_factory=list)
    assumptions: list[Literal] = field(default_factory=list)
    is_initial: bool = False
    needs_behaviour: bool = False
    is_fairness: bool = False

    @property
    def suffix(self) -> str:
        """What the name of a part of safety has after that of the whole."""
        return _INITIAL if self.is_initial else f"_{self.kind.value}"


def invariant(formulas: Formulas, name: str, formula: Closure, kind: Kind) -> Property:
    if formula.level is Level.TEMPORAL or (formula.level is Level.ACTION and formulas.formula(formula).next):
        raise BadConfiguration(f"`{name}` is not about one state", formula.expr.span, "list it under `PROPERTY`")
    body = formulas.parameters.behind(formula) or formula
    parts = body.parts if body.op is Op.AND and not formulas.ty.cautious else [body]
    clauses = [(formulas.formula(each), each.expr.span) for each in parts]
    if formulas.parameters.for_proof and not formulas.ty.cautious:
        clauses = [*_conjuncts(formulas, body)]
    goals = [Goal(Literal(Mode.ALWAYS, clause), span) for clause, span in clauses]
    return Property(kind, name, name, formula.expr.span, goals)


def _conjuncts(formulas: Formulas, formula: Closure) -> Iterator[tuple[Term, Span | None]]:
    """The conjuncts behind definitions, `\\A` and `=>`, each with its place. A solver proves them more easily apart."""
    inner, parts = formula, list[tuple[Term, Span | None]]()
    while not inner.expr.facts.recursions and not inner.is_constant and (following := inner.behind()) is not None:
        inner = following
    if inner.op is Op.AND:
        parts = [each for part in inner.parts for each in _conjuncts(formulas, part)]
    elif inner.op is Op.IMPLIES and (premise := formulas.formula(inner.parts[0])) is not FALSE:
        parts = [(logic.implication(premise, each), span) for each, span in _conjuncts(formulas, inner.parts[1])]
    elif inner.op is Op.FORALL:
        [(name, among)], body = formulas.bounds(inner)
        inside = _conjuncts(formulas, body) if name.type else ()
        parts = [(logic.quantified(Form.FORALL, name, among, each), span) for each, span in inside]
    if len(parts) > 1 and any(each is not TRUE for each, _ in parts):  # TRUE has lost the set or the premise
        yield from ((each, span or formula.expr.span) for each, span in parts)
    else:
        yield formulas.formula(formula), inner.expr.span or formula.expr.span


def temporal(
    formulas: Formulas,
    name: str,
    formula: Closure,
    conjuncts: Sequence[Closure],
    init: Sequence[Closure],
    changing: AbstractSet[str],
) -> list[Property]:
    """The properties that together say the same as these conjuncts of a temporal formula.

    For a proof, `P => []Q` becomes an invariant if P reads none of the `changing` variables.
    """
    found: list[Property] = []
    for conjunct, clause in ((part, each) for part in conjuncts for each in _clauses(formulas, part)):
        plain = _with_premise_inside(clause, changing) if formulas.ty.for_proof else clause
        kind, suffix, goal, assumptions = _translated(formulas, plain, init)
        alike = (each for each in found if each.word == name + suffix and not each.assumptions and not assumptions)
        if (target := next(alike, None)) is None:
            target = Property(kind, name + suffix, name, formula.expr.span, [], assumptions, suffix == _INITIAL)
            found.append(target)
        target.goals.append(goal)
        target.is_fairness = clause.is_fairness
        target.needs_behaviour |= kind is not Kind.LIVENESS and not is_written_as_safety(conjunct)
    if len(found) == 1 and not (found[0].is_initial and formulas.parameters.for_proof):  # it would read as an invariant
        found[0].word = name
    return found or [Property(Kind.INVARIANT, name, name, formula.expr.span)]


def _clauses(formulas: Formulas, formula: Closure) -> list[Clause]:
    with suppress(Unlisted):  # the set of an `\E` can depend on the name of an `\A`
        clauses = NormalForm(formulas, expands=False).of(formula)
        if not any(each.formula.free for clause in clauses for each in _split(clause)[1]):
            return clauses
    return NormalForm(formulas, expands=True).of(formula)


def _with_premise_inside(clause: Clause, changing: AbstractSet[str]) -> Clause:
    """`[](P => Q)` for `P => []Q`, if P has one value in each behaviour. Any other clause stays as it is."""
    match clause.having(Mode.NOW), clause.having(Mode.ALWAYS), len(clause.literals):
        case [Literal(formula=other, needs_step=None)], [always], 2 if not other.next and other.reads.isdisjoint(
            changing
        ):
            formula = logic.implication(logic.negation(other), always.formula)
            return replace(clause, literals=(replace(always, formula=formula),))
    return clause


def is_written_as_safety(conjunct: Closure) -> bool:
    """TLC is known to check these forms without the fairness."""
    whole = conjunct.unfolded()
    return (whole.parts[0] if whole.op is Op.ALWAYS else whole).level < Level.TEMPORAL


def _split(clause: Clause) -> tuple[list[Literal], list[Literal]]:
    """The literals that can only be a goal, and the negations of those that become assumptions."""
    lasting = clause.having(Mode.RECURRING, Mode.STABLE)
    goals = clause.having(Mode.ALWAYS, Mode.EVENTUALLY, Mode.LEADS_TO) or lasting[-1:]
    return goals, [negated(each) for each in lasting if each not in goals]


def _translated(formulas: Formulas, clause: Clause, init: Sequence[Closure]) -> tuple[Kind, str, Goal, list[Literal]]:
    (goals, assumptions), now = _split(clause), clause.having(Mode.NOW)
    if len(goals) > 1 or any(each.needs_step is not None for each in now):
        hint = "check each alternative as a property of its own"
        raise Unsupported("this combination of temporal formulas is not supported", clause.span, hint)
    if not goals:  # a reachable state that satisfies the initial predicate is an initial state
        at_start = _closed(clause, now[0].formula if now else FALSE)
        formula = logic.implication(logic.conjunction(map(formulas.formula, init)), at_start)
        return Kind.INVARIANT, _INITIAL, Goal(Literal(Mode.ALWAYS, formula), clause.span), []
    if goals[0].mode is Mode.ALWAYS and not now and not assumptions:
        kind = Kind.INVARIANT if goals[0].needs_step is None else Kind.STEP
        formula = _closed(clause, goals[0].formula)
        return kind, f"_{kind.value}", Goal(Literal(Mode.ALWAYS, formula), clause.span), []
    initially = logic.negation(now[0].formula) if now else None
    return Kind.LIVENESS, "", Goal(as_goal(goals[0]), clause.span, clause.bounds, initially), assumptions


def _closed(clause: Clause, formula: Term) -> Term:
    for name, among in reversed(clause.bounds):
        formula = logic.quantified(Form.FORALL, name, among, formula)
    return formula


def assumed(formulas: Formulas, formula: Closure) -> Iterator[Literal]:
    """A conjunct of the specification that is no fairness condition, as assumptions of each liveness property."""
    for clause in NormalForm(formulas, expands=True).of(formula):
        if len(clause.literals) != 1 or not clause.having(Mode.RECURRING, Mode.STABLE):
            hint = "use `WF`, `SF`, `[]<>` or `<>[]`"
            raise Unsupported("this conjunct of the specification is not supported", clause.span, hint)
        yield clause.literals[0]
