"""The invariants and temporal properties of a configuration as properties of a spec."""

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
from quorate.tla.translate.behaviour.rankings import Ranking
from quorate.tla.translate.behaviour.temporal import (
    Clause,
    Literal,
    Mode,
    NormalForm,
    UnknownQuantifierSet,
    as_goal,
    negate_literal,
)
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, TRUE, Form, Local, Term

_INITIAL_SUFFIX = "_initially"


class Kind(Enum):
    """Each value is the keyword of its declaration."""

    INVARIANT = "invariant"
    LEMMA = "lemma"
    STEP = "step"
    LIVENESS = "liveness"
    REACHABLE = "reachable"


@frozen
class Goal:
    """A line of a property. It applies to the runs that start with `initially`."""

    literal: Literal
    span: Span | None
    bounds: tuple[tuple[Local, Term], ...] = ()
    initially: Term | None = None
    ranking: Ranking | None = None


@dataclass
class Property:
    """The part of the module's property `origin` that has one kind, and the same assumptions.

    One that `is_initial` is an invariant which is false only in initial states. A finite run violates one that
    `needs_behaviour` only if it can be continued to a behaviour of the specification.
    """

    kind: Kind
    word: str
    origin: str
    span: Span | None
    goals: list[Goal] = field(default_factory=list)
    assumptions: list[Literal] = field(default_factory=list)
    is_initial: bool = False
    needs_behaviour: bool = False

    @property
    def suffix(self) -> str:
        """What the name of a part of safety has after that of the whole."""
        return _INITIAL_SUFFIX if self.is_initial else f"_{self.kind.value}"


def translate_invariant(formulas: Formulas, name: str, formula: Closure, kind: Kind) -> Property:
    if formula.level is Level.TEMPORAL or (formula.level is Level.ACTION and formulas.formula(formula).next):
        raise BadConfiguration(f"`{name}` is not about one state", formula.expr.span, "list it under `PROPERTY`")
    body = formulas.parameters.unfold_once(formula) or formula
    parts = body.parts if body.op is Op.AND and not formulas.ty.cautious else [body]
    clauses = [(formulas.formula(part), part.expr.span) for part in parts]
    if formulas.parameters.for_proof and not formulas.ty.cautious:
        clauses = [*_split_conjuncts(formulas, body)]
    goals = [Goal(Literal(Mode.ALWAYS, clause), span) for clause, span in clauses]
    return Property(kind, name, name, formula.expr.span, goals)


def translate_possible(formulas: Formulas, name: str, formula: Closure) -> Property:
    if formula.level is Level.TEMPORAL:
        raise BadConfiguration(f"`{name}` is a temporal formula", formula.expr.span, "list it under `PROPERTY`")
    if (condition := formulas.formula(formula)).next:
        raise Unsupported("a `reachable` of a spec cannot be about a step", formula.expr.span, "describe a state")
    goal = Goal(Literal(Mode.ALWAYS, condition), formula.expr.span)
    return Property(Kind.REACHABLE, name, name, formula.expr.span, [goal])


def _split_conjuncts(formulas: Formulas, formula: Closure) -> Iterator[tuple[Term, Span | None]]:
    """Yield the conjuncts behind definitions, `\\A` and `=>`, each with its place.

    A solver proves them more easily apart.
    """
    inner, parts = formula, list[tuple[Term, Span | None]]()
    while not inner.expr.facts.recursions and not inner.is_constant and (following := inner.unfold_once()) is not None:
        inner = following
    if inner.op is Op.AND:
        parts = [conjunct for part in inner.parts for conjunct in _split_conjuncts(formulas, part)]
    elif inner.op is Op.IMPLIES and (premise := formulas.formula(inner.parts[0])) is not FALSE:
        parts = [
            (logic.implication(premise, conjunct), span)
            for conjunct, span in _split_conjuncts(formulas, inner.parts[1])
        ]
    elif inner.op is Op.FORALL:
        [(name, among)], body = formulas.bind_names(inner)
        inside = _split_conjuncts(formulas, body) if name.type else ()
        parts = [(logic.quantifier(Form.FORALL, name, among, conjunct), span) for conjunct, span in inside]
    if len(parts) > 1 and any(conjunct is not TRUE for conjunct, _ in parts):  # TRUE has lost the set or the premise
        yield from ((conjunct, span or formula.expr.span) for conjunct, span in parts)
    else:
        yield formulas.formula(formula), inner.expr.span or formula.expr.span


def translate_temporal(
    formulas: Formulas,
    name: str,
    formula: Closure,
    conjuncts: Sequence[Closure],
    init: Sequence[Closure],
    changing: AbstractSet[str],
) -> list[Property]:
    """Return the properties that together say the same as these conjuncts of a temporal formula.

    For a proof, `P => []Q` becomes an invariant if P reads none of the `changing` variables.
    """
    parts: list[Property] = []
    for conjunct, clause in (
        (part, part_clause) for part in conjuncts for part_clause in _normal_clauses(formulas, part)
    ):
        plain = _with_premise_inside(clause, changing) if formulas.ty.for_proof else clause
        kind, suffix, goal, assumptions = _translate_clause(formulas, plain, init)
        alike = (other for other in parts if other.word == name + suffix and not other.assumptions and not assumptions)
        if (target := next(alike, None)) is None:
            target = Property(kind, name + suffix, name, formula.expr.span, [], assumptions, suffix == _INITIAL_SUFFIX)
            parts.append(target)
        target.goals.append(goal)
        target.needs_behaviour |= kind is not Kind.LIVENESS and not is_written_as_safety(conjunct)
    if len(parts) == 1 and not (parts[0].is_initial and formulas.parameters.for_proof):  # it would read as an invariant
        parts[0].word = name
    return parts or [Property(Kind.INVARIANT, name, name, formula.expr.span)]


def _normal_clauses(formulas: Formulas, formula: Closure) -> list[Clause]:
    """Return the clauses of a formula. `\\A` is expanded only if its names would otherwise be out of scope."""
    with suppress(UnknownQuantifierSet):  # the set of an `\E` can depend on the name of an `\A`
        clauses = NormalForm(formulas, expands=False).clauses(formula)
        if not any(literal.formula.free for clause in clauses for literal in _goals_and_assumptions(clause)[1]):
            return clauses
    return NormalForm(formulas, expands=True).clauses(formula)


def _with_premise_inside(clause: Clause, changing: AbstractSet[str]) -> Clause:
    """Return `[](P => Q)` for `P => []Q`, if P has one value in each behaviour. Any other clause stays.

    Such a P also moves into `[]<>Q`, `<>[]Q` and `R ~> Q`.
    """
    later = clause.literals_in(Mode.ALWAYS, Mode.RECURRING, Mode.STABLE, Mode.LEADS_TO)
    match clause.literals_in(Mode.NOW), later, len(clause.literals):
        case [Literal(formula=other, needs_step=None)], [goal], 2 if not other.next and other.reads.isdisjoint(
            changing
        ):
            formula = logic.implication(logic.negation(other), goal.formula)
            return replace(clause, literals=(replace(goal, formula=formula),))
    return clause


def is_written_as_safety(conjunct: Closure) -> bool:
    """Whether a conjunct is `P` or `[]P` without further temporal operators.

    TLC is known to check these forms without the fairness.
    """
    whole = conjunct.unfold()
    return (whole.parts[0] if whole.op is Op.ALWAYS else whole).level < Level.TEMPORAL


def _goals_and_assumptions(clause: Clause) -> tuple[list[Literal], list[Literal]]:
    """Return the literals that can only be a goal, and the negations of those that become assumptions."""
    lasting = clause.literals_in(Mode.RECURRING, Mode.STABLE)
    goals = clause.literals_in(Mode.ALWAYS, Mode.EVENTUALLY, Mode.LEADS_TO) or lasting[-1:]
    return goals, [negate_literal(literal) for literal in lasting if literal not in goals]


def _translate_clause(
    formulas: Formulas, clause: Clause, init: Sequence[Closure]
) -> tuple[Kind, str, Goal, list[Literal]]:
    """Return the kind of a clause, the suffix of its name, its goal and its assumptions. Raises Unsupported."""
    (goals, assumptions), now = _goals_and_assumptions(clause), clause.literals_in(Mode.NOW)
    if len(goals) > 1 or any(literal.needs_step is not None for literal in now):
        hint = "check each alternative as a property of its own"
        raise Unsupported("this combination of temporal formulas is not supported", clause.span, hint)
    if not goals:  # a reachable state that satisfies the initial predicate is an initial state
        at_start = _universal_closure(clause, now[0].formula if now else FALSE)
        formula = logic.implication(logic.conjunction(map(formulas.formula, init)), at_start)
        return Kind.INVARIANT, _INITIAL_SUFFIX, Goal(Literal(Mode.ALWAYS, formula), clause.span), []
    if goals[0].mode is Mode.ALWAYS and not now and not assumptions:
        kind = Kind.INVARIANT if goals[0].needs_step is None else Kind.STEP
        formula = _universal_closure(clause, goals[0].formula)
        return kind, f"_{kind.value}", Goal(Literal(Mode.ALWAYS, formula), clause.span), []
    initially = logic.negation(now[0].formula) if now else None
    return Kind.LIVENESS, "", Goal(as_goal(goals[0]), clause.span, clause.bounds, initially), assumptions


def _universal_closure(clause: Clause, formula: Term) -> Term:
    for name, among in reversed(clause.bounds):
        formula = logic.quantifier(Form.FORALL, name, among, formula)
    return formula


def translate_assumptions(formulas: Formulas, formula: Closure) -> Iterator[Literal]:
    """Yield the assumptions that each liveness property gets from a conjunct of the specification.

    The conjunct is not a fairness condition. Raises Unsupported.
    """
    for clause in NormalForm(formulas, expands=True).clauses(formula):
        if len(clause.literals) != 1 or not clause.literals_in(Mode.RECURRING, Mode.STABLE):
            hint = "use `WF`, `SF`, `[]<>` or `<>[]`"
            raise Unsupported("this conjunct of the specification is not supported", clause.span, hint)
        yield clause.literals[0]
