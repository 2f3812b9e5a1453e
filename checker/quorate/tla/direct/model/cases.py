"""The behaviours that violate a liveness property, as *cases*: conjunctions in the terms of a search for fair runs."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.support.frozen import frozen
from quorate.tla.direct.model.automaton import Automaton
from quorate.tla.direct.model.graph import Code, Graph, Node
from quorate.tla.direct.model.system import Claim, Roots, System
from quorate.tla.direct.model.temporal import (
    AllOf,
    Always,
    Atom,
    Eventually,
    Fairness,
    Formula,
    NormalForm,
    conjuncts,
    dnf_cases,
)
from quorate.tla.values.forms import Value


@frozen
class Case:
    """A run that starts to avoid the states with `avoid` in one with `begin`, which may have to be initial.

    From some point on, all its states are `lasting`, and all its steps `allowed`. It never stays in `missed` for good.
    """

    fairness: tuple[Fairness, ...] = ()
    others: tuple[Formula, ...] = ()
    is_initial: bool = True
    begin: tuple[Node, ...] = ()
    avoid: Node | None = None
    lasting: tuple[Node, ...] = ()
    allowed: tuple[Node, ...] = ()
    missed: Node | None = None

    @property
    def goals(self) -> list[Node]:
        """The state predicates that the search must evaluate for this case."""
        return [*self.begin, *self.lasting, *filter(None, (self.avoid, self.missed))]

    def tests(self, rename: Callable[[Node], Node] = lambda n: n) -> tuple[object, ...]:
        """Return all that distinguishes the cases of a batch, with the images of the tests."""
        fields = self.begin, [self.avoid], self.lasting, self.allowed, [self.missed]
        return self.is_initial, *(tuple(n and rename(n) for n in nodes) for nodes in fields)


class Cases:
    """Finds the cases of a system. `value_of` evaluates a constant. For `bindings`, see `NormalForm`."""

    def __init__(self, system: System, value_of: Callable[[Node], Value]) -> None:
        self._graph, self._forms = system.graph, NormalForm(system.graph, system.model.order, value_of)
        self.bindings = self._forms.bindings
        self._assumed = [self._forms.convert(each, is_positive=True) for each in system.assumed]

    def find_violating(self, claim: Claim | None) -> list[Case]:
        """Return the cases of the behaviours that violate a claim, or without a claim those of all behaviours."""
        negated = [self._forms.convert(claim.formula, is_positive=False)] if claim else []
        return [_case_of(self._graph, each) for each in dnf_cases(AllOf((*self._assumed, *negated)))]


def _case_of(g: Graph, formulas: Sequence[Formula]) -> Case:
    """Sort a conjunction of formulas into the fields of a case. Those that fit no field become `others`."""
    case, others = Case(), list[Formula]()
    for formula in formulas:
        match formula:
            case Fairness():
                case = replace(case, fairness=(*case.fairness, formula))
            case Eventually(Always(Atom(test, None))):
                case = replace(case, lasting=(g.conjunction([*case.lasting, test]),))
            case Eventually(Always(Atom(test, True))):
                case = replace(case, allowed=(g.conjunction([*case.allowed, test]),))
            case Always(Eventually(Atom(test, None))) if case.missed is None:
                case = replace(case, missed=g.negation(test))
            case Always(Eventually(Atom(test, None))):
                case = replace(case, fairness=(*case.fairness, Fairness(g.negation(test), g.false)))
            case Always(Eventually(Atom(test, False))):
                case = replace(case, fairness=(*case.fairness, Fairness(g.true, test)))
            case _:
                others.append(formula)
    is_later = len(others) == 1 and isinstance(others[0], Eventually)
    now, stays = list[Node](), list[Node]()
    for formula in conjuncts(others[0].part) if is_later and isinstance(others[0], Eventually) else others:
        match formula:
            case Atom(test, None):
                now.append(test)
            case Always(Atom(test, None)):
                stays.append(test)
            case _:
                return replace(case, others=tuple(others))
    begin = (g.conjunction(now),) * bool(now)
    avoid = g.negation(g.conjunction(stays)) if stays else None
    return replace(case, is_initial=not is_later, begin=begin, avoid=avoid)


def with_fairness(
    system: System, roots: Roots, fairness: Sequence[Fairness], others: Sequence[Formula]
) -> tuple[Roots, list[Node], list[Fairness]]:
    """Return the roots, the variables and all fairness of a model. An automaton, if needed, accepts the `others`."""
    g, variables, fairness = system.graph, [*system.variables], [*fairness]
    if others:
        automaton = Automaton(g, others)
        stutters = g.unchanged(g.node(Code.TUPLE, *variables))
        keeps = system.lowering.statements.sequence(g.node(Code.KEEP, each) for each in variables)
        actions = [*(g.node(Code.ANY, each, keeps) for each in roots.actions[:1]), *roots.actions[1:]]
        roots = roots._replace(
            initial=g.node(Code.ALL, g.node(Code.ASSIGN, automaton.variable, g.literal(0)), roots.initial),
            next=automaton.product(g.node(Code.ANY, roots.next, keeps)),
            actions=[*map(automaton.product, actions)],
            step_constraints=[g.disjunction([stutters, each]) for each in roots.step_constraints],
        )
        variables.append(automaton.variable)
        fairness += automaton.fairness()
    conditions = [g.node(Code.LIST, each.is_enabled, each.is_taken, detail=int(each.is_strong)) for each in fairness]
    return roots._replace(fairness=conditions), variables, fairness
