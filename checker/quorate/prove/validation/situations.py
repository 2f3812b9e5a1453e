"""The obligations of a plan and their facts, grouped by what they are about: the start, a state, or a step."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from quorate.language import ir
from quorate.language.control_paths import Choose
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import Transition

type ClauseKey = tuple[str, int]
"""The name of a property, and the position of a clause in it."""


@dataclass(eq=False)
class Situation:
    """`goals` are the obligations about clauses; `checks` are those that a value is defined or in range.

    The `givens` are true whenever the situation arises. The `premises` are true if their clauses are.
    """

    transition: Transition | None = None
    goals: list[Obligation] = field(default_factory=list)
    checks: list[Obligation] = field(default_factory=list)
    givens: dict[Term, Assumption] = field(default_factory=dict)
    premises: dict[int, Assumption] = field(default_factory=dict)
    tests: int = 0

    @property
    def binders(self) -> tuple[ir.Binder, ...]:
        """The parameters and choices of the step, in order."""
        assert self.transition is not None
        path = self.transition.path
        return (*path.parameters, *(item.binder for item in path.items if isinstance(item, Choose)))

    @property
    def name(self) -> str:
        if self.transition is None:
            return "the initial states"
        path = self.transition.path
        return path.action + (f" [{path.label}]" if path.label else "")


class Situations:
    """The situations of a plan. `paths` are by the name of the action; `assumed` shows that assumptions are defined.

    Each obligation that a solver or its form can decide is in one of them, except those of liveness properties. Those
    of facts about sizes are left out too, since the facts themselves are among the axioms.
    """

    def __init__(self, plan: ProofPlan) -> None:
        spec = plan.spec
        self.properties = {p.name: p for p in spec.properties if p.kind in ("invariant", "lemma", "step")}
        self.start, self.state, self.assumed = Situation(), Situation(), Situation()
        self.paths: dict[str, list[Situation]] = {action.qualified: [] for action in spec.actions}
        self._of_path = {id(step.path): Situation(step) for step in plan.transitions}
        self._known = {id(fact) for fact in plan.axioms}
        self._add_facts(self.state, (*plan.ranges, *plan.invariants))
        self._known |= {id(fact) for fact in (*plan.ranges, *plan.invariants)}
        self._add_facts(self.start, plan.initial)
        for step in plan.transitions:
            self.paths[step.path.action].append(situation := self._of_path[id(step.path)])
            self._add_facts(situation, step.guards)
        liveness, assumptions = {p.name for p in spec.liveness}, {p.name for p in spec.properties if p.kind == "assume"}
        self._added = {id(plan.offered), id(plan.invariants)}
        for o in plan.obligations:
            if o.kind not in ("inherited", "refused", "counting") and o.about not in liveness:
                self._add_obligation(o, self.assumed if o.about in assumptions else self._situation_of(o))

    def _situation_of(self, o: Obligation) -> Situation:
        if o.path is not None:
            return self._of_path.get(id(o.path)) or Situation()  # a path that is left out has no formulas
        return self.start if o.initial else self.state

    def _add_obligation(self, o: Obligation, situation: Situation) -> None:
        (situation.goals if o.about in self.properties else situation.checks).append(o)
        self._add_facts(situation, o.givens if o.about in self.properties else filter(is_premise, o.givens))
        if id(o.hypotheses) not in self._added:
            self._add_facts(situation, o.hypotheses)
        if o.unguided is not None:
            self._add_obligation(o.unguided, situation)

    def _add_facts(self, situation: Situation, facts: Iterable[Assumption]) -> None:
        for fact in facts:
            if id(fact) in self._known or fact.basis is Basis.INDUCTION:  # the latter is tested with its goal
                continue
            if is_premise(fact):
                situation.premises[id(fact)] = fact
            else:
                situation.givens[fact.formula] = fact

    def clause(self, key: ClauseKey) -> ir.Expr:
        return self.properties[key[0]].clauses[key[1]]

    @property
    def steps(self) -> list[Situation]:
        return [*self._of_path.values()]


def is_premise(fact: Assumption) -> bool:
    """Whether the fact need only be true if a clause is."""
    return fact.basis in (Basis.CURRENT, Basis.NEXT)
