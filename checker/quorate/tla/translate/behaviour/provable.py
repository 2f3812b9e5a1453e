"""The liveness properties and the fairness of a module that a proof can use, and why it is then about the module.

Each behaviour of the module, without its stuttering steps, is a run of the translation, and the allowed properties do
not see stuttering. A proof has dropped the constraints and the view, so none of them ends a run. It remains to show
that the run is fair in the translation. So each condition there must follow from one of the module, and any of the
module may be left out:

* `WF_v(A)` becomes one choice among the steps that satisfy A and `Next` and change v (`fairness`), also if these belong
  to several actions. If the choice stays enabled, so does `<<A>>_v`, whatever else A allows. Such a step then happens.
  It changes the state, so it satisfies `Next`, and is a step of the choice. `SF` implies `WF`, which a proof uses.
* That needs the exact steps. An `abstraction` can be enabled where its action is not. So a condition is left out as a
  whole if one of its actions is abstracted: the fairness of a choice implies none for a part of it.
* The numbers of a translation end at a bound, which disables no fair step in a proof (`prove/liveness/fair_steps.py`).
  An obligation is about a few states and their fair steps. If neither these steps nor the property list `Nat` or `Int`,
  these are finitely many, and each formula has its real value for all bounds that are large enough. The obligation is
  proved for each bound. So a condition that lists such a set is left out, and such a property is refused.
* Other temporal conjuncts of the specification are left out.

A ranking ends only if its sets are finite. The prover shows that for numbers. The sets of the constants and of the
initial state are finite by an assumption that the verdict states (`tla/proof_mapping/scope.py`).

The translation always has fair runs, since its fair steps are steps. The module may have none, if a fair action is not
part of `Next` or a conjunct is left out. The verdict then says that it does not cover this.
"""

from collections.abc import Iterable, Iterator, Sequence

from quorate.tla.errors import Unsupported
from quorate.tla.translate.behaviour.cases import Case
from quorate.tla.translate.behaviour.fairness import Fairness
from quorate.tla.translate.behaviour.properties import Goal, Property
from quorate.tla.translate.behaviour.temporal import Literal, Mode
from quorate.tla.translate.behaviour.unsupported import UnsupportedTerms
from quorate.tla.translate.typed.statements import Statement, walk_statements
from quorate.tla.translate.typed.terms import Form, Term
from quorate.tla.translate.typed.types import Types

_GOAL_MODES = Mode.EVENTUALLY, Mode.LEADS_TO, Mode.RECURRING, Mode.STABLE
_FORMS_HINT = "write it with `P ~> Q`, `<>Q`, `[]<>Q` or `<>[]Q`, where P and Q are about one state"


def require_provable(claim: Property) -> None:
    """Raise Unsupported unless a liveness property has a form that a proof covers."""
    for goal in claim.goals:
        if reason := next(_obstacles(goal, claim.assumptions), ""):
            raise Unsupported(f"proofs do not support {reason}", goal.span, _FORMS_HINT)
        literals = goal.literal, *claim.assumptions
        terms = [goal.initially, goal.literal.premise, *(x.formula for x in literals), *(x for _, x in goal.bounds)]
        if _lists_numbers(filter(None, terms)):
            hint = "quantify over a finite set"
            raise Unsupported("a proof of liveness cannot list an infinite set of numbers", goal.span, hint)


def _obstacles(goal: Goal, assumptions: Sequence[Literal]) -> Iterator[str]:
    for literal in goal.literal, *assumptions:
        if literal.needs_step is not None or literal.formula.next or (literal.premise and literal.premise.next):
            yield "liveness of steps, as in `WF`, `SF` or `<><<A>>_v`"
    if any(literal.mode is not Mode.STABLE for literal in assumptions):
        yield "a premise `[]<>P`, or an alternative `<>[]P`"
    if goal.literal.mode not in _GOAL_MODES or (goal.initially and goal.literal.mode is not Mode.EVENTUALLY):
        yield "a premise about the initial state, except in `P => <>Q`"


def is_usable_fairness(ty: Types, fairness: Fairness, actions: Sequence[tuple[Case, Sequence[Statement]]]) -> bool:
    """Whether a proof may assume a condition. The statements must not be abstracted yet."""
    terms = [among for _, among in fairness.bounds]
    for pattern in fairness.patterns:
        case, statements = actions[pattern.action]
        terms += (pattern.condition, *(among for _, among in case.parameters))
        terms += (term for statement in walk_statements(statements) for term in statement.terms)
    return not (_lists_numbers(terms) or any(map(UnsupportedTerms(ty).names_in, terms)))


def _lists_numbers(terms: Iterable[Term]) -> bool:
    """Whether the terms, or the routines that they call, have `Nat`, `Int` or all values of a type as a set."""
    todo, seen = [*terms], set[Term]()
    while todo:
        if (term := todo.pop()).form in (Form.NUMBERS, Form.ALL_VALUES):
            return True
        if term not in seen:
            seen.add(term)
            todo += (*term.args, term.data.body) if term.form is Form.CALL else term.args
    return False
